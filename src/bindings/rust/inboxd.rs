// SPDX-License-Identifier: MIT
//! Write a plugin for inboxd in Rust 1.63 or later.  `inboxctl init rust` starts a project.
//!
//! This file is the module `inboxd` of a `cdylib`, whose root has a function `plugin`:
//!
//! ```ignore
//! mod inboxd;
//!
//! fn handle(cx: &inboxd::Context) -> inboxd::Result<()> {
//!     let order = cx.body()?;
//!     let id = order.member("id")?.str()?;
//!     cx.queue("INSERT INTO orders VALUES ($1, $2)", &[&id, &order.member("total")?])
//! }
//!
//! fn plugin() -> inboxd::Plugin {
//!     inboxd::Plugin::new(handle).version("1")
//! }
//! ```
//!
//! `Ok` commits.  After a missing value or a failed statement, the message has failed even if the
//! error is ignored.  A panic fails the attempt with its backtrace, and the message is retried.
#![allow(dead_code)] // No plugin uses all of it.

use std::any::Any;
use std::cell::Cell;
use std::ffi::{CStr, CString};
use std::panic;
use std::ptr::{null, null_mut};
use std::sync::atomic::{AtomicPtr, Ordering};

// ---- the tables of inboxd/handler.h

/// The arrays stand for the functions that this file does not use.
pub mod abi {
    use std::os::raw::{c_char, c_void};

    pub type Call = *mut c_void;
    pub type Rows = *mut c_void;
    pub type Text = *const c_char;
    pub type Callback = Option<unsafe extern "C" fn(&'static Host, Call) -> i32>;

    #[repr(C)]
    #[derive(Clone, Copy)]
    pub struct Value {
        pub data: *const u8,
        pub size: usize,
    }

    #[repr(C)]
    pub struct Tree {
        pub name: Value,
        pub text: Value,
        pub items: *const Tree,
        pub count: u32,
        pub kind: u32,
    }

    #[repr(C)]
    pub struct Counter {
        pub name: Text,
        pub help: Text,
    }

    #[repr(C)]
    pub struct Opt {
        pub name: Text,
        pub r#type: u32,
        pub flags: u32,
        pub min: u64,
        pub max: u64,
        pub words: *const Text,
        pub def: Text,
        pub help: Text,
        pub options: *const Opt,
    }

    #[repr(C)]
    pub struct Host {
        pub abi_major: u32,
        pub abi_minor: u32,
        pub size: usize,
        pub get: unsafe extern "C" fn(Call, Text) -> Value,
        _from_body: [usize; 11],
        pub idempotency_key: unsafe extern "C" fn(Call, Text) -> Value,
        _from_batch_size: [usize; 2],
        pub exec: unsafe extern "C" fn(Call, Text, u32, *const Value, *mut Rows) -> i32,
        pub queue: unsafe extern "C" fn(Call, Text, u32, *const Value) -> i32,
        _from_rows_count: [usize; 2],
        pub rows_affected: unsafe extern "C" fn(Rows) -> u64,
        _from_rows_value: [usize; 1],
        pub bytea: unsafe extern "C" fn(Call, Value) -> Value,
        _from_copy_begin: [usize; 10],
        pub retry: unsafe extern "C" fn(Call, Text, u64) -> i32,
        pub reject: unsafe extern "C" fn(Call, Text) -> i32,
        _from_duplicate: [usize; 2],
        pub unknown: unsafe extern "C" fn(Call, Text) -> i32,
        pub again: unsafe extern "C" fn(Call) -> i32,
        pub is_failed: unsafe extern "C" fn(Call) -> i32,
        pub set_result: unsafe extern "C" fn(Call, *const u8, usize, Text) -> i32,
        pub result: unsafe extern "C" fn(Call) -> Value,
        pub publish: unsafe extern "C" fn(Call, Text, Text, Value, Text, Text) -> i32,
        pub log: unsafe extern "C" fn(Call, i32, Text),
        _from_trace: [usize; 5],
        pub bad_option: unsafe extern "C" fn(Call, Text, Text) -> i32,
        _from_check_source: [usize; 22],
        pub attach: unsafe extern "C" fn(Call, Text, Value),
        _from_defer: [usize; 12],
        pub json_tree: unsafe extern "C" fn(Call, Value) -> *const Tree,
        pub rows_tree: unsafe extern "C" fn(Call, Rows) -> *const Tree,
        pub option_tree: unsafe extern "C" fn(Call) -> *const Tree,
        pub unexpected: unsafe extern "C" fn(Call, Text, *const Tree, Text, Text),
        pub misuse: unsafe extern "C" fn(Call, Text) -> i32,
        pub sqlstate: unsafe extern "C" fn(Call) -> Text,
        pub count: unsafe extern "C" fn(Call, Text, u64),
        pub backtrace: unsafe extern "C" fn(Call),
        pub blame_handler: unsafe extern "C" fn(Call),
    }

    #[repr(C)]
    pub struct Handler {
        pub abi_major: u32,
        pub abi_minor: u32,
        pub size: usize,
        pub version: Text,
        pub flags: u64,
        pub check: Callback,
        pub open: Callback,
        pub handle: Callback,
        pub handle_batch: Callback,
        pub idle: Callback,
        pub close: Option<unsafe extern "C" fn(&'static Host, Call)>,
        pub options: *const Opt,
        pub after_commit: Callback,
        pub perform: Callback,
        pub reconcile: Callback,
        pub resume: Callback,
        pub collect: Callback,
        pub statements: *const Text,
        pub counters: *const Counter,
    }
}

const DONE: i32 = 0;
const REJECT: i32 = 2;
const ABSENT: abi::Value = abi::Value { data: null(), size: 0 };

fn c(text: &str) -> CString {
    CString::new(text.replace('\0', "\u{fffd}")).unwrap_or_default()
}

fn raw(bytes: &[u8]) -> abi::Value {
    abi::Value { data: bytes.as_ptr(), size: bytes.len() }
}

/// The caller chooses a lifetime that ends with the callback.
unsafe fn slice<'a>(v: abi::Value) -> Option<&'a [u8]> {
    (!v.data.is_null()).then(|| std::slice::from_raw_parts(v.data, v.size))
}

// ---- outcomes

/// The reasons are logged, so put no personal data into them.
#[derive(Debug)]
pub enum Error {
    /// The message is parked for a person.
    Reject(String),
    /// The message runs again later.
    Retry(String),
    /// In `perform`: the effect may have happened.
    Unknown(String),
    /// In `reconcile`: the effect has not happened.
    Again,
    /// inboxd knows the reason already.  `sqlstate` is that of a failed statement, or empty.
    Failed { result: i32, sqlstate: String },
    /// `?` makes this of any other error.  It counts like a panic, and its text is not logged.
    Other(Box<dyn std::error::Error>),
}

impl<E: std::error::Error + 'static> From<E> for Error {
    fn from(error: E) -> Self {
        Error::Other(Box::new(error))
    }
}

pub type Result<T> = std::result::Result<T, Error>;

// ---- reading: JSON, rows and options are all trees of nodes

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Null,
    Bool,
    Number,
    String,
    Array,
    Object,
    /// A row, or a map of options.
    Record,
    Bytes,
    /// JSON with NaN, or a string that is not Unicode.
    Invalid,
}

/// A method that finds another kind than it needs fails the message.
#[derive(Clone, Copy)]
pub struct Node<'a> {
    cx: &'a Context,
    tree: &'a abi::Tree,
}

impl<'a> Node<'a> {
    pub fn kind(self) -> Kind {
        use Kind::*;
        [Null, Bool, Number, String, Array, Object, Record, Bytes, Invalid][self.tree.kind.min(8) as usize]
    }

    /// Returns the name of a member.
    pub fn name(self) -> Result<&'a str> {
        let name = unsafe { slice(self.tree.name) }.and_then(|name| std::str::from_utf8(name).ok());
        name.ok_or_else(|| self.refuse("name", None, "a member with a name"))
    }

    /// The member or column must be there, but may be null.
    pub fn member(self, name: &str) -> Result<Node<'a>> {
        self.search("member", name)?.ok_or_else(|| self.refuse("member", Some(name), ""))
    }

    /// Returns `None` if the member is missing or null.
    pub fn optional(self, name: &str) -> Result<Option<Node<'a>>> {
        let found = if self.kind() == Kind::Null { None } else { self.search("optional", name)? };
        if found.is_none() && self.kind() == Kind::Record {
            return Err(self.refuse("optional", Some(name), ""));
        }
        Ok(found.filter(|node| node.kind() != Kind::Null))
    }

    pub fn str(self) -> Result<&'a str> {
        self.text("str", &[Kind::String], "a string")
    }

    /// Returns a string, a number or a bool as it is written.
    pub fn scalar(self) -> Result<&'a str> {
        self.text("scalar", &[Kind::String, Kind::Number, Kind::Bool], "a single value")
    }

    pub fn bytes(self) -> Result<&'a [u8]> {
        self.need("bytes", matches!(self.kind(), Kind::String | Kind::Bytes), "a string or bytes")?;
        Ok(self.content())
    }

    pub fn bool(self) -> Result<bool> {
        Ok(self.text("bool", &[Kind::Bool], "true or false")? == "true")
    }

    pub fn i64(self) -> Result<i64> {
        let text = self.text("i64", &[Kind::Number], "a number")?;
        let whole = text.split_once('.').filter(|(_, rest)| rest.bytes().all(|b| b == b'0'));
        let parsed = whole.map_or(text, |(digits, _)| digits).parse();
        parsed.map_err(|_| self.refuse("i64", None, "a whole number of 64 bits"))
    }

    pub fn f64(self) -> Result<f64> {
        Ok(self.text("f64", &[Kind::Number], "a number")?.parse()?)
    }

    /// Iterates over an array, or over rows.
    pub fn items(self) -> Result<impl ExactSizeIterator<Item = Node<'a>>> {
        self.need("items", self.kind() == Kind::Array, "an array")?;
        Ok(self.children())
    }

    /// Iterates over the members of an object, or over the columns of a row.
    pub fn members(self) -> Result<impl ExactSizeIterator<Item = Node<'a>>> {
        self.need("members", self.is_map(), "an object")?;
        Ok(self.children())
    }

    /// Returns an element of an array, or a column of a row.
    pub fn item(self, index: usize) -> Result<Node<'a>> {
        self.need("item", matches!(self.kind(), Kind::Array | Kind::Record), "an array")?;
        let tree = self.trees().get(index).ok_or_else(|| self.refuse("item", Some(&index.to_string()), ""))?;
        Ok(Node { cx: self.cx, tree })
    }

    fn trees(self) -> &'a [abi::Tree] {
        match self.tree.count {
            0 => &[],
            n => unsafe { std::slice::from_raw_parts(self.tree.items, n as usize) },
        }
    }

    fn children(self) -> impl ExactSizeIterator<Item = Node<'a>> + DoubleEndedIterator {
        self.trees().iter().map(move |tree| Node { cx: self.cx, tree })
    }

    fn content(self) -> &'a [u8] {
        unsafe { slice(self.tree.text) }.unwrap_or_default()
    }

    /// PHP writes an empty object as `[]`.
    fn is_map(self) -> bool {
        let is_empty_json = self.kind() == Kind::Array && self.tree.count == 0 && !self.tree.text.data.is_null();
        matches!(self.kind(), Kind::Object | Kind::Record) || is_empty_json
    }

    fn refuse(self, function: &str, name: Option<&str>, wanted: &str) -> Error {
        let (function, name, wanted) = (c(function), name.map(c), c(wanted));
        let name = name.as_ref().map_or(null(), |name| name.as_ptr());
        unsafe { (self.cx.host.unexpected)(self.cx.call, function.as_ptr(), self.tree, name, wanted.as_ptr()) };
        Error::Failed { result: REJECT, sqlstate: String::new() }
    }

    fn need(self, function: &str, is_right: bool, wanted: &str) -> Result<()> {
        is_right.then_some(()).ok_or_else(|| self.refuse(function, None, wanted))
    }

    fn search(self, function: &str, name: &str) -> Result<Option<Node<'a>>> {
        self.need(function, self.is_map(), "an object or a row")?;
        Ok(self.children().rev().find(|node| unsafe { slice(node.tree.name) } == Some(name.as_bytes())))
    }

    fn text(self, function: &str, kinds: &[Kind], wanted: &str) -> Result<&'a str> {
        self.need(function, kinds.contains(&self.kind()), wanted)?;
        std::str::from_utf8(self.content()).map_err(|_| self.refuse(function, None, "one in UTF-8"))
    }
}

// ---- values for statements, JSON and messages

/// A value as inboxd gets it.
pub struct Value {
    kind: Kind,
    text: Vec<u8>,
}

/// Strings, numbers, `bool`, `Option`, `[u8]` for a bytea, `Node` and `Json` have this trait.
pub trait ToValue {
    fn to_value(&self) -> Result<Value>;
}

macro_rules! to_value {
    ($kind:ident: $($type:ty),*) => {$(
        impl ToValue for $type {
            fn to_value(&self) -> Result<Value> {
                Ok(Value { kind: Kind::$kind, text: self.to_string().into_bytes() })
            }
        }
    )*};
}
to_value!(Number: i16, i32, i64, u16, u32, u64, usize, f32, f64);
to_value!(String: str, String);
to_value!(Bool: bool);

impl ToValue for [u8] {
    fn to_value(&self) -> Result<Value> {
        Ok(Value { kind: Kind::Bytes, text: self.to_vec() })
    }
}

impl ToValue for Vec<u8> {
    fn to_value(&self) -> Result<Value> {
        self[..].to_value()
    }
}

impl<T: ToValue + ?Sized> ToValue for &T {
    fn to_value(&self) -> Result<Value> {
        (**self).to_value()
    }
}

impl<T: ToValue> ToValue for Option<T> {
    fn to_value(&self) -> Result<Value> {
        self.as_ref().map_or(Ok(Value { kind: Kind::Null, text: Vec::new() }), T::to_value)
    }
}

impl ToValue for Node<'_> {
    fn to_value(&self) -> Result<Value> {
        match self.kind() {
            Kind::Invalid => Err(self.refuse("to_value", None, "a value that JSON has")),
            Kind::Array => self.children().try_fold(Json::array(), Json::push)?.to_value(),
            Kind::Object | Kind::Record => {
                self.children().try_fold(Json::object(), |json, node| json.set(node.name()?, node))?.to_value()
            }
            kind => Ok(Value { kind, text: self.content().to_vec() }),
        }
    }
}

/// `Json::object().set("id", id)?.set("lines", Json::array().push(1)?)?`
#[derive(Clone)]
pub struct Json(String);

impl Json {
    pub fn object() -> Json {
        Json("{}".into())
    }

    pub fn array() -> Json {
        Json("[]".into())
    }

    pub fn set(self, name: &str, value: impl ToValue) -> Result<Json> {
        self.insert(Some(name), value.to_value()?)
    }

    pub fn push(self, value: impl ToValue) -> Result<Json> {
        self.insert(None, value.to_value()?)
    }

    pub fn text(&self) -> &str {
        &self.0
    }

    fn quote(&mut self, text: &str) {
        self.0.push('"');
        for c in text.chars() {
            match c {
                '"' | '\\' => self.0.extend(['\\', c]),
                '\0'..='\x1f' => self.0.push_str(&format!("\\u{:04x}", c as u32)),
                _ => self.0.push(c),
            }
        }
        self.0.push('"');
    }

    fn insert(mut self, name: Option<&str>, value: Value) -> Result<Json> {
        let refuse = |what| Error::Reject(format!("writing JSON: {what}"));
        let closer = if name.is_some() { '}' } else { ']' };
        let text = std::str::from_utf8(&value.text).map_err(|_| refuse("a string is not UTF-8"))?;
        if self.0.pop() != Some(closer) {
            return Err(refuse("an object takes set, and an array push"));
        }
        if value.kind == Kind::Bytes || value.kind == Kind::Number && !text.ends_with(|c: char| c.is_ascii_digit()) {
            return Err(refuse("it has no bytes, no NaN and no infinity"));
        }
        if self.0.len() > 1 {
            self.0.push(',');
        }
        if let Some(name) = name {
            self.quote(name);
            self.0.push(':');
        }
        match value.kind {
            Kind::Null => self.0.push_str("null"),
            Kind::String => self.quote(text),
            _ => self.0.push_str(text),
        }
        self.0.push(closer);
        Ok(self)
    }
}

impl ToValue for Json {
    fn to_value(&self) -> Result<Value> {
        Ok(Value { kind: Kind::Object, text: self.0.clone().into_bytes() })
    }
}

// ---- what a callback gets

#[derive(Clone, Copy)]
pub enum Level {
    Error,
    Warning,
    Info,
    Debug,
}

pub struct Context {
    host: &'static abi::Host,
    call: abi::Call,
    savepoints: Cell<u32>,
}

impl Context {
    /// Returns the body as JSON.
    pub fn body(&self) -> Result<Node<'_>> {
        self.node(unsafe { (self.host.json_tree)(self.call, ABSENT) })
    }

    pub fn parse(&self, json: &str) -> Result<Node<'_>> {
        self.node(unsafe { (self.host.json_tree)(self.call, raw(json.as_bytes())) })
    }

    /// Returns the consumer's `options`.
    pub fn options(&self) -> Node<'_> {
        Node { cx: self, tree: unsafe { &*(self.host.option_tree)(self.call) } }
    }

    /// Returns a value by its source: "message_id", "header:tenant", "body" and so on.
    pub fn get(&self, source: &str) -> Result<Option<&[u8]>> {
        let source = self.c(source)?;
        let value = unsafe { slice((self.host.get)(self.call, source.as_ptr())) };
        self.require(if value.is_none() && self.has_failed() { REJECT } else { DONE })?;
        Ok(value)
    }

    /// Runs a statement with values for $1, $2 and so on.  Returns the number of affected rows.
    pub fn exec(&self, sql: &str, values: &[&dyn ToValue]) -> Result<u64> {
        Ok(unsafe { (self.host.rows_affected)(self.send(true, sql, values)?) })
    }

    /// Does not wait, which is much faster.  An error fails the message later.
    pub fn queue(&self, sql: &str, values: &[&dyn ToValue]) -> Result<()> {
        self.send(false, sql, values).map(drop)
    }

    /// Returns an array of rows.
    pub fn query(&self, sql: &str, values: &[&dyn ToValue]) -> Result<Node<'_>> {
        self.node(unsafe { (self.host.rows_tree)(self.call, self.send(true, sql, values)?) })
    }

    /// Returns the only row, if there is one.  Several rows fail the message.
    pub fn query_row(&self, sql: &str, values: &[&dyn ToValue]) -> Result<Option<Node<'_>>> {
        let mut rows = self.query(sql, values)?.items()?;
        if rows.len() > 1 {
            return Err(self.misuse(&format!("query_row: the statement has returned {} rows", rows.len())));
        }
        Ok(rows.next())
    }

    /// Runs `work` behind a savepoint.  If a statement of it fails with an SQLSTATE that begins
    /// with this text, it rolls back to there and returns `None`.
    pub fn catching<T>(&self, sqlstate: &str, work: impl FnOnce() -> Result<T>) -> Result<Option<T>> {
        if sqlstate.len() != 2 && sqlstate.len() != 5 {
            return Err(self.misuse("catching: an SQLSTATE has 5 characters, and a class has 2"));
        }
        let name = format!("inboxd_plugin_{}", self.savepoints.replace(self.savepoints.get() + 1));
        self.exec(&format!("SAVEPOINT {name}"), &[])?;
        let result = work();
        let is_caught = matches!(&result, Err(Error::Failed { sqlstate: found, .. }) if found.starts_with(sqlstate))
            && self.exec(&format!("ROLLBACK TO {name}"), &[]).is_ok()
            && !self.has_failed();
        let value = if is_caught { None } else { Some(result?) };
        self.exec(&format!("RELEASE {name}"), &[])?;
        self.savepoints.set(self.savepoints.get() - 1);
        Ok(value)
    }

    /// Publishes a message after the commit.  JSON gets its content type.
    pub fn publish(&self, exchange: &str, routing_key: &str, body: impl ToValue) -> Result<()> {
        let properties = match body.to_value()?.kind {
            Kind::Object => Json::object().set("content_type", "application/json")?,
            _ => Json::object(),
        };
        self.publish_with(exchange, routing_key, body, &properties)
    }

    pub fn publish_with(&self, exchange: &str, routing_key: &str, body: impl ToValue, properties: &Json) -> Result<()> {
        let (exchange, key, properties) = (self.c(exchange)?, self.c(routing_key)?, c(properties.text()));
        let body = body.to_value()?;
        self.require(unsafe {
            (self.host.publish)(
                self.call,
                exchange.as_ptr(),
                key.as_ptr(),
                self.raw(&body),
                properties.as_ptr(),
                null(),
            )
        })
    }

    /// Stores a value with the message's key.  `handle` gets that of `perform` from `result`.
    pub fn set_result(&self, value: impl ToValue) -> Result<()> {
        let Value { kind, text } = value.to_value()?;
        let content_type = c(if kind == Kind::Object { "application/json" } else { "text/plain" });
        self.require(unsafe { (self.host.set_result)(self.call, text.as_ptr(), text.len(), content_type.as_ptr()) })
    }

    pub fn result(&self) -> Option<&[u8]> {
        unsafe { slice((self.host.result)(self.call)) }
    }

    /// Returns a key for another system, which is the same in all attempts.
    pub fn idempotency_key(&self, step: Option<&str>) -> Result<&str> {
        let step = step.map(c);
        let step = step.as_ref().map_or(null(), |step| step.as_ptr());
        let key = unsafe { slice((self.host.idempotency_key)(self.call, step)) };
        let key = key.ok_or_else(|| self.misuse("idempotency_key: there is no message with a key here"))?;
        Ok(std::str::from_utf8(key)?)
    }

    pub fn log(&self, level: Level, text: &str) {
        let text = c(text);
        unsafe { (self.host.log)(self.call, level as i32, text.as_ptr()) }
    }

    /// Adds n to the metric inboxd_plugin_NAME_total, once for each attempt.
    pub fn count(&self, name: &str, n: u64) {
        let name = c(name);
        unsafe { (self.host.count)(self.call, name.as_ptr(), n) }
    }

    fn has_failed(&self) -> bool {
        unsafe { (self.host.is_failed)(self.call) != 0 }
    }

    fn require(&self, result: i32) -> Result<()> {
        if result == DONE {
            return Ok(());
        }
        let sqlstate = unsafe { CStr::from_ptr((self.host.sqlstate)(self.call)) };
        Err(Error::Failed { result, sqlstate: sqlstate.to_string_lossy().into_owned() })
    }

    fn misuse(&self, what: &str) -> Error {
        let what = c(what);
        Error::Failed { result: unsafe { (self.host.misuse)(self.call, what.as_ptr()) }, sqlstate: String::new() }
    }

    fn c(&self, text: &str) -> Result<CString> {
        CString::new(text).map_err(|_| self.misuse("a statement or name has a NUL inside"))
    }

    fn node(&self, tree: *const abi::Tree) -> Result<Node<'_>> {
        self.require(if self.has_failed() { REJECT } else { DONE })?;
        Ok(Node { cx: self, tree: unsafe { &*tree } })
    }

    fn raw(&self, value: &Value) -> abi::Value {
        match value.kind {
            Kind::Null => ABSENT,
            Kind::Bytes => unsafe { (self.host.bytea)(self.call, raw(&value.text)) },
            _ => raw(&value.text),
        }
    }

    fn send(&self, waits: bool, sql: &str, values: &[&dyn ToValue]) -> Result<abi::Rows> {
        let (sql, mut rows) = (self.c(sql)?, null_mut());
        let values = values.iter().map(|value| value.to_value()).collect::<Result<Vec<_>>>()?;
        let args: Vec<_> = values.iter().map(|value| self.raw(value)).collect();
        self.require(match waits {
            true => unsafe { (self.host.exec)(self.call, sql.as_ptr(), args.len() as u32, args.as_ptr(), &mut rows) },
            false => unsafe { (self.host.queue)(self.call, sql.as_ptr(), args.len() as u32, args.as_ptr()) },
        })?;
        Ok(rows)
    }

    fn attach_error(&self, text: &str) {
        let name = c("error");
        unsafe { (self.host.attach)(self.call, name.as_ptr(), raw(text.as_bytes())) }
    }

    fn end(&self, error: Error, is_perform: bool) -> i32 {
        let (host, call) = (self.host, self.call);
        let reason = c(match &error {
            Error::Reject(reason) | Error::Retry(reason) | Error::Unknown(reason) => reason,
            _ => "",
        });
        match error {
            Error::Reject(_) => unsafe { (host.reject)(call, reason.as_ptr()) },
            Error::Retry(_) => unsafe { (host.retry)(call, reason.as_ptr(), 0) },
            Error::Unknown(_) => unsafe { (host.unknown)(call, reason.as_ptr()) },
            Error::Again => unsafe { (host.again)(call) },
            Error::Failed { result, .. } => result,
            Error::Other(other) => {
                self.attach_error(&other.to_string());
                self.end(unexpected("the plugin returned an error".into(), is_perform), is_perform)
            }
        }
    }
}

fn unexpected(reason: String, is_perform: bool) -> Error {
    match is_perform {
        true => Error::Unknown(reason),
        false => Error::Retry(reason),
    }
}

// ---- the plugin

#[derive(Clone, Copy)]
pub enum Type {
    Text = 0,
    Number = 1,
    Boolean = 2,
    /// It is read as a number of milliseconds.
    Duration = 3,
    /// It is read as a number of bytes.
    Size = 4,
    /// It names a file or a credential, and is read as their content.
    Secret = 9,
}

/// `Opt::new("limit", Type::Number, "the largest total").range(1, 100).otherwise("10")`
pub struct Opt(abi::Opt);

impl Opt {
    pub fn new(name: &str, of: Type, help: &str) -> Opt {
        let (name, help) = (c(name).into_raw(), c(help).into_raw());
        Opt(abi::Opt { name, r#type: of as u32, help, ..unsafe { std::mem::zeroed() } })
    }

    pub fn required(self) -> Opt {
        Opt(abi::Opt { flags: self.0.flags | 1, ..self.0 })
    }

    pub fn list(self) -> Opt {
        Opt(abi::Opt { flags: self.0.flags | 2, ..self.0 })
    }

    pub fn range(self, min: u64, max: u64) -> Opt {
        Opt(abi::Opt { min, max, ..self.0 })
    }

    pub fn otherwise(self, text: &str) -> Opt {
        Opt(abi::Opt { def: c(text).into_raw(), ..self.0 })
    }
}

pub type Callback = fn(&Context) -> Result<()>;

#[derive(Clone, Copy)]
enum On {
    Check,
    Open,
    Handle,
    Perform,
    Reconcile,
    AfterCommit,
    Close,
}

#[derive(Default)]
pub struct Plugin {
    version: Option<CString>,
    flags: u64,
    options: Vec<abi::Opt>,
    statements: Vec<abi::Text>,
    counters: Vec<abi::Counter>,
    callbacks: [Option<Callback>; 7],
}

macro_rules! callbacks {
    ($($name:ident: $which:ident),*) => {$(
        /// inboxd/plugin.h describes this callback.
        pub fn $name(self, callback: Callback) -> Plugin {
            self.on(On::$which, callback)
        }
    )*};
}

impl Plugin {
    pub fn new(handle: Callback) -> Plugin {
        Plugin::default().on(On::Handle, handle)
    }

    callbacks!(check: Check, open: Open, close: Close, perform: Perform, reconcile: Reconcile, after_commit: AfterCommit);

    fn on(mut self, which: On, callback: Callback) -> Plugin {
        self.callbacks[which as usize] = Some(callback);
        self
    }

    pub fn version(self, text: &str) -> Plugin {
        Plugin { version: Some(c(text)), ..self }
    }

    pub fn option(mut self, option: Opt) -> Plugin {
        self.options.push(option.0);
        self
    }

    /// Each start, check and reload prepares the statement.
    pub fn statement(mut self, sql: &str) -> Plugin {
        self.statements.push(c(sql).into_raw());
        self
    }

    pub fn counter(mut self, name: &str, help: &str) -> Plugin {
        self.counters.push(abi::Counter { name: c(name).into_raw(), help: c(help).into_raw() });
        self
    }

    /// The check then requires `outbox: true`.
    pub fn publishes(self) -> Plugin {
        Plugin { flags: self.flags | 16, ..self }
    }
}

static PLUGIN: AtomicPtr<Plugin> = AtomicPtr::new(null_mut());

thread_local! {
    static RUNNING: Cell<*const Context> = const { Cell::new(null()) };
    static PANICKED_AT: Cell<String> = const { Cell::new(String::new()) };
}

fn text_of(payload: &(dyn Any + Send)) -> &str {
    let owned = payload.downcast_ref::<String>().map(String::as_str);
    owned.or_else(|| payload.downcast_ref::<&str>().copied()).unwrap_or_default()
}

/// The text of a panic may quote the message, so it is stored and not printed.
fn watch_panics() {
    let usual = panic::take_hook();
    panic::set_hook(Box::new(move |info| match unsafe { RUNNING.with(Cell::get).as_ref() } {
        Some(cx) if cfg!(panic = "unwind") => {
            unsafe { (cx.host.backtrace)(cx.call) };
            cx.attach_error(text_of(info.payload()));
            let place = info.location().map(|at| format!(" at {}:{}", at.file(), at.line()));
            PANICKED_AT.with(|at| at.set(place.unwrap_or_default()));
        }
        _ => usual(info),
    }));
}

unsafe extern "C" fn run<const WHICH: usize>(host: &'static abi::Host, call: abi::Call) -> i32 {
    let cx = Context { host, call, savepoints: Cell::new(0) };
    let callback = (*PLUGIN.load(Ordering::Relaxed)).callbacks[WHICH];
    let is_perform = WHICH == On::Perform as usize;
    RUNNING.with(|running| running.set(&cx));
    let result = panic::catch_unwind(panic::AssertUnwindSafe(|| callback.map_or(Ok(()), |callback| callback(&cx))));
    RUNNING.with(|running| running.set(null()));
    match result {
        Ok(Ok(())) => DONE,
        Ok(Err(error)) => cx.end(error, is_perform),
        Err(_) => cx.end(unexpected(format!("panic{}", PANICKED_AT.with(Cell::take)), is_perform), is_perform),
    }
}

unsafe extern "C" fn close(host: &'static abi::Host, call: abi::Call) {
    run::<{ On::Close as usize }>(host, call);
}

unsafe extern "C" fn too_old(host: &'static abi::Host, call: abi::Call) -> i32 {
    let (path, text) = (c(""), c("this plugin needs inboxd 0.4 or later"));
    (host.bad_option)(call, path.as_ptr(), text.as_ptr())
}

fn offer<const WHICH: usize>(plugin: &Plugin) -> abi::Callback {
    plugin.callbacks[WHICH].map(|_| run::<WHICH> as _)
}

#[no_mangle]
#[allow(non_upper_case_globals)]
static mut inboxd_handler: abi::Handler = abi::Handler {
    abi_major: 1,
    abi_minor: 12,
    size: std::mem::size_of::<abi::Handler>(),
    version: null(),
    flags: 0,
    check: Some(too_old),
    open: None,
    handle: Some(too_old),
    handle_batch: None,
    idle: None,
    close: None,
    options: null(),
    after_commit: None,
    perform: None,
    reconcile: None,
    resume: None,
    collect: None,
    statements: null(),
    counters: null(),
};

#[no_mangle]
unsafe extern "C" fn inboxd_describe(h: &mut abi::Handler) {
    let plugin = Box::leak(Box::new(crate::plugin()));
    plugin.options.push(std::mem::zeroed());
    plugin.statements.push(null());
    plugin.counters.push(std::mem::zeroed());
    h.version = plugin.version.as_ref().map_or(null(), |version| version.as_ptr());
    h.flags = plugin.flags;
    h.options = plugin.options.as_ptr();
    h.statements = plugin.statements.as_ptr();
    h.counters = plugin.counters.as_ptr();
    h.check = offer::<{ On::Check as usize }>(plugin);
    h.open = offer::<{ On::Open as usize }>(plugin);
    h.handle = offer::<{ On::Handle as usize }>(plugin);
    h.perform = offer::<{ On::Perform as usize }>(plugin);
    h.reconcile = offer::<{ On::Reconcile as usize }>(plugin);
    h.after_commit = offer::<{ On::AfterCommit as usize }>(plugin);
    h.close = plugin.callbacks[On::Close as usize].map(|_| close as _);
    PLUGIN.store(plugin, Ordering::Relaxed);
    watch_panics();
}
