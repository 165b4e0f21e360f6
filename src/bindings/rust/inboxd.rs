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
//!
//! With the crate's feature `serde`, `Context::body_as` and `Node::to` fill your own types, and
//! `Json::from_serde` writes them.
#![allow(dead_code)] // No plugin uses all of it.
#![allow(unknown_lints, unexpected_cfgs)] // A crate need not declare that feature.

use std::any::Any;
use std::cell::Cell;
use std::ffi::{CStr, CString};
use std::ptr::{null, null_mut};
use std::sync::atomic::{AtomicPtr, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use std::{fmt, panic, thread};

// ---- the tables of inboxd/handler.h

/// The arrays stand for the functions that this file does not use.
pub mod abi {
    use std::os::raw::{c_char, c_void};

    pub type Call = *mut c_void;
    pub type Any = *mut c_void;
    pub type Text = *const c_char;
    pub type Callback = Option<unsafe extern "C" fn(&'static Host, Call) -> i32>;

    #[repr(C)]
    #[derive(Clone, Copy)]
    pub struct Value {
        pub data: *const u8,
        pub size: usize,
    }

    #[repr(C)]
    #[derive(Clone, Copy)]
    pub struct Tree {
        pub name: Value,
        pub text: Value,
        pub items: *const Tree,
        pub count: u32,
        pub kind: u32,
    }

    #[repr(C)]
    pub struct Reading {
        pub node: *const Tree,
        pub text: Value,
        pub integer: i64,
        pub real: f64,
    }

    #[repr(C)]
    pub struct Counter {
        pub name: Text,
        pub help: Text,
    }

    #[repr(C)]
    pub struct RouteEntry {
        pub name: Text,
        pub callbacks: u64,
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
        _from_body: [usize; 8],
        pub key: unsafe extern "C" fn(Call) -> Value,
        pub attempt: unsafe extern "C" fn(Call) -> u32,
        _from_redelivered: [usize; 1],
        pub idempotency_key: unsafe extern "C" fn(Call, Text) -> Value,
        _from_batch_size: [usize; 19],
        pub retry: unsafe extern "C" fn(Call, Text, u64) -> i32,
        pub reject: unsafe extern "C" fn(Call, Text) -> i32,
        pub duplicate: unsafe extern "C" fn(Call) -> i32,
        pub mismatch: unsafe extern "C" fn(Call) -> i32,
        pub unknown: unsafe extern "C" fn(Call, Text) -> i32,
        pub again: unsafe extern "C" fn(Call) -> i32,
        pub is_failed: unsafe extern "C" fn(Call) -> i32,
        _from_set_result: [usize; 1],
        pub result: unsafe extern "C" fn(Call) -> Value,
        _from_publish: [usize; 1],
        pub log: unsafe extern "C" fn(Call, i32, Text),
        _from_trace: [usize; 5],
        pub bad_option: unsafe extern "C" fn(Call, Text, Text) -> i32,
        _from_check_source: [usize; 2],
        pub time_left: unsafe extern "C" fn(Call) -> u64,
        _from_watch: [usize; 2],
        pub omit_entry: unsafe extern "C" fn(Call, Text),
        pub set_state: unsafe extern "C" fn(Call, Any),
        pub state: unsafe extern "C" fn(Call) -> Any,
        _from_unused: [usize; 8],
        pub hold_back: unsafe extern "C" fn(Call, Text, u64) -> i32,
        _from_retry_after: [usize; 5],
        pub attach: unsafe extern "C" fn(Call, Text, Value),
        pub defer: unsafe extern "C" fn(Call, Any) -> usize,
        pub complete: unsafe extern "C" fn(usize),
        pub deferred: unsafe extern "C" fn(Call) -> Any,
        _from_is_batched: [usize; 9],
        pub json_tree: unsafe extern "C" fn(Call, Value) -> *const Tree,
        _from_rows_tree: [usize; 1],
        pub option_tree: unsafe extern "C" fn(Call) -> *const Tree,
        _from_unexpected: [usize; 1],
        pub misuse: unsafe extern "C" fn(Call, Text) -> i32,
        pub sqlstate: unsafe extern "C" fn(Call) -> Text,
        pub count: unsafe extern "C" fn(Call, Text, u64),
        pub backtrace: unsafe extern "C" fn(Call),
        _from_blame_handler: [usize; 1],
        pub header_tree: unsafe extern "C" fn(Call) -> *const Tree,
        pub read: unsafe extern "C" fn(Call, Value, *const Tree, Value, i32, i64, *mut Reading) -> i32,
        pub execute: unsafe extern "C" fn(Call, Text, u32, *const Tree, i32, *mut Reading) -> i32,
        pub json_text: unsafe extern "C" fn(Call, *const Tree) -> Value,
        pub publish_value: unsafe extern "C" fn(Call, Text, Text, *const Tree, *const Tree) -> i32,
        pub set_result_value: unsafe extern "C" fn(Call, *const Tree) -> i32,
        _from_waited: [usize; 5],
        pub wait: unsafe extern "C" fn(Call, Text) -> i32,
        pub route: unsafe extern "C" fn(Call) -> u32,
        pub misfit: unsafe extern "C" fn(Call, Text, *const Tree, usize, Text),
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
        pub routes: *const RouteEntry,
    }
}

const DONE: i32 = 0;
const REJECT: i32 = 2;
const OWN_TEXT: u32 = 16;
const OWN_JSON: u32 = 17;
const OWN_DECIMAL: u32 = 18;
const OWN_ARRAY: u32 = 20;
const OWN_OBJECT: u32 = 21;
const ABSENT: abi::Value = abi::Value { data: null(), size: 0 };

#[rustfmt::skip]
enum As { Node, Optional, Item, Array, List, Map, Copy, String, Scalar, Bytes, Bool, Int, Scaled, Double }
#[rustfmt::skip]
enum How { Queue, Exec, Query, QueryRow }

extern "C" {
    fn free(memory: *const u8);
}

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
    /// It does so after this delay, instead of the configured one.
    RetryIn(Duration, String),
    /// Another system is busy.  The consumer waits at least so long, and no attempt is used.
    HoldBack(Duration, String),
    /// The message runs again when its entity has a success, or when the SQL function `wake` is called with this
    /// name, which may be empty.  No attempt is used.
    Wait(String),
    /// For `dedup: own_key`: the message's row is there already, with other content.
    Mismatch,
    /// In `perform`: the effect may have happened.
    Unknown(String),
    /// In `reconcile`: the effect has not happened.
    Again,
    /// inboxd knows the reason already.  `sqlstate` is that of a failed statement, or empty.
    Failed { result: i32, sqlstate: String },
    /// `?` makes this of any other error.  It counts like a panic, and its text is not logged.  But in `handle`, JSON
    /// that serde_json refuses rejects the message.
    Other(Box<dyn std::error::Error>),
}

impl<E: Into<Box<dyn std::error::Error>>> From<E> for Error {
    fn from(error: E) -> Self {
        Error::Other(error.into())
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Error::Reject(why) | Error::Retry(why) | Error::Unknown(why) => f.write_str(why),
            Error::RetryIn(_, why) | Error::HoldBack(_, why) => f.write_str(why),
            Error::Wait(name) => f.write_str(format!("the message waits: {name}").trim_end_matches([':', ' '])),
            Error::Mismatch => f.write_str("the key is known with other content"),
            Error::Again => f.write_str("the effect has not happened"),
            Error::Failed { sqlstate, .. } => f.write_str(format!("the message has failed {sqlstate}").trim_end()),
            Error::Other(other) => other.fmt(f),
        }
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
    tree: *const abi::Tree, // inboxd adds the items of a column when they are read.
}

impl<'a> Node<'a> {
    pub fn kind(self) -> Kind {
        use Kind::*;
        [Null, Bool, Number, String, Array, Object, Record, Bytes, Invalid][unsafe { *self.tree }.kind.min(8) as usize]
    }

    /// Returns the name of a member.
    pub fn name(self) -> Result<&'a str> {
        let name = unsafe { slice((*self.tree).name) }.ok_or_else(|| self.cx.misuse("name: this is no member"))?;
        Ok(std::str::from_utf8(name)?)
    }

    /// The member or column must be there, but may be null.
    pub fn member(self, name: &str) -> Result<Node<'a>> {
        Ok(self.cx.at(self.read_at("member", raw(name.as_bytes()), As::Node, 0)?.node))
    }

    /// Returns `None` if the member is missing or null.
    pub fn optional(self, name: &str) -> Result<Option<Node<'a>>> {
        Ok(self.cx.at(self.read_at("optional", raw(name.as_bytes()), As::Optional, 0)?.node).present())
    }

    /// A column of an array, composite or JSON type is also the string that PostgreSQL prints.
    pub fn str(self) -> Result<&'a str> {
        Ok(std::str::from_utf8(self.text("str", As::String)?)?)
    }

    /// Returns a string, a number or a bool as it is written.
    pub fn scalar(self) -> Result<&'a str> {
        Ok(std::str::from_utf8(self.text("scalar", As::Scalar)?)?)
    }

    pub fn bytes(self) -> Result<&'a [u8]> {
        self.text("bytes", As::Bytes)
    }

    pub fn bool(self) -> Result<bool> {
        Ok(self.read("bool", As::Bool)?.integer != 0)
    }

    pub fn i64(self) -> Result<i64> {
        Ok(self.read("i64", As::Int)?.integer)
    }

    /// With the scale 2, both 12.3 and "12.30" are 1230.  It fails rather than rounds.
    pub fn scaled(self, scale: u32) -> Result<i64> {
        Ok(self.read_at("scaled", ABSENT, As::Scaled, scale.into())?.integer)
    }

    pub fn f64(self) -> Result<f64> {
        Ok(self.read("f64", As::Double)?.real)
    }

    /// Iterates over an array, or over rows.
    pub fn items(self) -> Result<impl ExactSizeIterator<Item = Node<'a>>> {
        self.children("items", As::Array)
    }

    /// Iterates over the members of an object, or over the columns of a row.
    pub fn members(self) -> Result<impl ExactSizeIterator<Item = Node<'a>>> {
        self.children("members", As::Map)
    }

    /// Returns an element of an array, or a column of a row.
    pub fn item(self, index: usize) -> Result<Node<'a>> {
        Ok(self.cx.at(self.read_at("item", ABSENT, As::Item, index as i64)?.node))
    }

    fn present(self) -> Option<Node<'a>> {
        (self.kind() != Kind::Null).then_some(self)
    }

    fn children(self, function: &'static str, of: As) -> Result<impl ExactSizeIterator<Item = Node<'a>>> {
        let all = unsafe { *self.read(function, of)?.node };
        Ok((0..all.count as usize).map(move |i| self.cx.at(all.items.wrapping_add(i))))
    }

    fn text(self, function: &str, of: As) -> Result<&'a [u8]> {
        Ok(unsafe { slice(self.read(function, of)?.text) }.unwrap_or_default())
    }

    fn read(self, function: &str, of: As) -> Result<abi::Reading> {
        self.read_at(function, ABSENT, of, 0)
    }

    fn read_at(self, function: &str, name: abi::Value, of: As, n: i64) -> Result<abi::Reading> {
        let (Context { host, call, .. }, mut read) = (self.cx, unsafe { std::mem::zeroed() });
        match unsafe { (host.read)(*call, raw(function.as_bytes()), self.tree, name, of as i32, n, &mut read) } {
            DONE => Ok(read),
            result => Err(Error::Failed { result, sqlstate: String::new() }),
        }
    }
}

// ---- values for statements, JSON and messages

/// A value as inboxd gets it.  It is converted for the type of its parameter: see docs/values.md.
#[derive(Clone, Default)]
pub struct Value {
    kind: u32,
    scale: u32,
    name: String,
    text: Vec<u8>,
    items: Vec<Value>,
}

impl Value {
    fn new(kind: u32, text: impl Into<Vec<u8>>) -> Value {
        Value { kind, text: text.into(), ..Value::default() }
    }

    /// `room` holds the items for as long as inboxd needs them.
    fn tree(&self, room: &mut Vec<Vec<abi::Tree>>) -> abi::Tree {
        let all: Vec<_> = self.items.iter().map(|item| item.tree(room)).collect();
        let (items, count) = if all.is_empty() { (null(), self.scale) } else { (all.as_ptr(), all.len() as u32) };
        let text = if self.kind == Kind::Null as u32 { ABSENT } else { raw(&self.text) };
        room.push(all);
        abi::Tree { name: raw(self.name.as_bytes()), text, items, count, kind: self.kind }
    }
}

/// `Decimal(1230, 2)` is exactly 12.30.
#[derive(Clone, Copy, Debug)]
pub struct Decimal(pub i64, pub u32);

/// Strings, numbers, `bool`, `Option`, `[u8]` for a bytea, other slices for an array, `Decimal`,
/// `Node` and `Json` have this trait, also behind a `Box`, `Rc`, `Arc` or `Cow`.  A single `u8` does
/// not, because a slice of them is a bytea: pass `i16::from(n)`.
pub trait ToValue {
    fn to_value(&self) -> Result<Value>;

    /// A statement gets a node itself, which knows the type of its column.
    #[doc(hidden)]
    fn as_node(&self) -> Option<Node<'_>> {
        None
    }
}

macro_rules! to_value {
    ($generics:tt $($type:ty),+: |$x:ident| $value:expr) => { $(to_value!(@one $generics $type, $x, $value);)+ };
    (@one [$($generics:tt)*] $type:ty, $x:ident, $value:expr) => {
        impl<$($generics)*> ToValue for $type {
            fn to_value(&self) -> Result<Value> {
                let $x = self;
                Ok($value)
            }
        }
    };
}
to_value!([] i8, i16, i32, i64, i128, isize, u16, u32, u64, u128, usize, f32, f64:
    |x| Value::new(Kind::Number as u32, x.to_string()));
to_value!([] bool: |x| Value::new(Kind::Bool as u32, x.to_string()));
to_value!([] str, String: |x| Value::new(OWN_TEXT, x.as_bytes()));
to_value!([] [u8], Vec<u8>: |x| Value::new(Kind::Bytes as u32, x.to_vec()));
to_value!([const N: usize] [u8; N]: |x| x[..].to_value()?);
to_value!([T: ToValue] [T], Vec<T>: |x| x.iter().try_fold(Json::array(), Json::push)?.0);
to_value!([T: ToValue, const N: usize] [T; N]: |x| x[..].to_value()?);
to_value!([] Decimal: |x| Value { scale: x.1, ..Value::new(OWN_DECIMAL, x.0.to_string()) });
to_value!([] Json: |x| x.0.clone());
to_value!([] (): |_x| Value::default());

macro_rules! pointers {
    ($($type:ty $(where $bound:ident)?),+) => {$(
        impl<T: ToValue + ?Sized $(+ $bound)?> ToValue for $type {
            fn to_value(&self) -> Result<Value> {
                (**self).to_value()
            }

            fn as_node(&self) -> Option<Node<'_>> {
                (**self).as_node()
            }
        }
    )+};
}
pointers!(&T, Box<T>, std::rc::Rc<T>, Arc<T>, std::borrow::Cow<'_, T> where ToOwned);

impl<T: ToValue> ToValue for Option<T> {
    fn to_value(&self) -> Result<Value> {
        self.as_ref().map_or(Ok(Value::default()), T::to_value)
    }

    fn as_node(&self) -> Option<Node<'_>> {
        self.as_ref()?.as_node()
    }
}

impl ToValue for Node<'_> {
    fn to_value(&self) -> Result<Value> {
        let copy = unsafe { *self.read("to_value", As::Copy)?.node };
        Ok(Value::new(copy.kind, unsafe { slice(copy.text) }.unwrap_or_default()))
    }

    fn as_node(&self) -> Option<Node<'_>> {
        Some(*self)
    }
}

/// Calls `work` with the trees of these values.
fn lend<T>(values: &[&dyn ToValue], work: impl FnOnce(&[abi::Tree]) -> T) -> Result<T> {
    let own = |value: &&dyn ToValue| value.as_node().map_or_else(|| value.to_value(), |_| Ok(Value::default()));
    let (owned, mut room) = (values.iter().map(own).collect::<Result<Vec<_>>>()?, Vec::new());
    let tree = |(value, own): (&&dyn ToValue, &Value)| match value.as_node() {
        Some(node) => unsafe { *node.tree },
        None => own.tree(&mut room),
    };
    Ok(work(&values.iter().zip(&owned).map(tree).collect::<Vec<_>>()))
}

/// `Json::object().set("id", id)?.set("lines", Json::array().push(1)?)?`
#[derive(Clone)]
pub struct Json(Value, Arc<Mutex<String>>);

impl Json {
    pub fn object() -> Json {
        Json(Value::new(OWN_OBJECT, ""), Arc::default())
    }

    pub fn array() -> Json {
        Json(Value::new(OWN_ARRAY, ""), Arc::default())
    }

    /// A name that is set again is replaced.
    pub fn set(self, name: &str, value: impl ToValue) -> Result<Json> {
        self.add(OWN_OBJECT, Value { name: name.into(), ..value.to_value()? })
    }

    pub fn push(self, value: impl ToValue) -> Result<Json> {
        self.add(OWN_ARRAY, value.to_value()?)
    }

    /// Except after `from_serde`, inboxd writes the text.  So this panics before the first callback, as in `cargo test`.
    pub fn text(&self) -> &str {
        let mut text = self.1.lock().unwrap();
        if text.is_empty() {
            let (host, mut room) = (unsafe { HOST.load(Ordering::Relaxed).as_ref() }, Vec::new());
            let written =
                unsafe { (host.expect("no callback has run").json_text)(null_mut(), &self.0.tree(&mut room)) };
            *text = String::from_utf8_lossy(unsafe { slice(written) }.expect("JSON cannot hold a value")).into();
            unsafe { free(written.data) }
        }
        unsafe { &*(text.as_str() as *const str) } // It is written once, and lives as long as `self`.
    }

    fn add(mut self, kind: u32, value: Value) -> Result<Json> {
        if self.0.kind != kind {
            return Err(Error::Reject("writing JSON: an object takes set, and an array push".into()));
        }
        self.0.items.push(value);
        Ok(Json(self.0, Arc::default()))
    }
}

// ---- serde

#[cfg(feature = "serde")]
impl<'a> Node<'a> {
    /// Fills a type of yours, also from a row.  If the node does not fit, the message is rejected with the place.
    pub fn to<T: serde::Deserialize<'a>>(self) -> Result<T> {
        self.deserialize("to")
    }

    fn deserialize<T: serde::Deserialize<'a>>(self, function: &str) -> Result<T> {
        let Context { host, call, .. } = self.cx;
        let refused = || Error::Failed { result: REJECT, sqlstate: String::new() };
        let text = unsafe { slice((host.json_text)(*call, self.tree)) }.ok_or_else(refused)?;
        serde_json::from_slice(text).map_err(|error| {
            let (why, place) = (error.to_string(), format!(" at line {} column {}", error.line(), error.column()));
            let why = why.strip_suffix(&place).unwrap_or(&why);
            // serde_json stops behind a value, but in front of an array or object of the wrong kind.
            let lines = text.split_inclusive(|&byte| byte == b'\n').take(error.line().saturating_sub(1));
            let read = lines.map(<[u8]>::len).sum::<usize>() + error.column();
            let offset = if matches!(text.get(read), Some(b'[' | b'{')) { read } else { read.saturating_sub(1) };
            unsafe { (host.misfit)(*call, c(function).as_ptr(), self.tree, offset, c(why).as_ptr()) };
            refused()
        })
    }
}

#[cfg(feature = "serde")]
impl Context {
    /// Fills a type of yours from the body, which may be compressed or in another character set.
    pub fn body_as<'a, T: serde::Deserialize<'a>>(&'a self) -> Result<T> {
        self.body()?.deserialize("body_as")
    }

    /// Publishes a type of yours as JSON, with that content type.
    pub fn publish_json(&self, exchange: &str, routing_key: &str, body: &impl serde::Serialize) -> Result<()> {
        let text = serde_json::to_string(body)?;
        self.publish(exchange, routing_key, Json(Value::new(OWN_JSON, text), Arc::default()))
    }
}

#[cfg(feature = "serde")]
impl Json {
    /// Makes a body, a result or a parameter of a type of yours.  It takes no `set` or `push`.  What serde writes as a
    /// string or as null is passed as that, so an enum reaches a column without quotes.
    pub fn from_serde(value: &impl serde::Serialize) -> Result<Json> {
        let text = serde_json::to_string(value)?;
        let value = match serde_json::from_str::<Option<String>>(&text) {
            Ok(plain) => plain.to_value()?,
            Err(_) => Value::new(OWN_JSON, text.as_str()),
        };
        Ok(Json(value, Arc::new(Mutex::new(text))))
    }
}

#[cfg(feature = "serde")]
to_value!([] serde_json::Value: |x| Json::from_serde(x)?.0);

/// Returns whether the error would come again in each attempt.
fn is_bad_json(_error: &(dyn std::error::Error + 'static)) -> bool {
    #[cfg(feature = "serde")]
    if let Some(error) = _error.downcast_ref::<serde_json::Error>() {
        return !error.is_io();
    }
    false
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

    pub fn headers(&self) -> Result<Node<'_>> {
        self.node(unsafe { (self.host.header_tree)(self.call) })
    }

    pub fn parse(&self, json: &str) -> Result<Node<'_>> {
        self.node(unsafe { (self.host.json_tree)(self.call, raw(json.as_bytes())) })
    }

    /// Returns the consumer's `options`.
    pub fn options(&self) -> Node<'_> {
        self.at(unsafe { (self.host.option_tree)(self.call) })
    }

    /// Returns a value by its source: "message_id", "header:tenant", "body" and so on.
    pub fn get(&self, source: &str) -> Result<Option<&[u8]>> {
        let source = self.c(source)?;
        let value = unsafe { slice((self.host.get)(self.call, source.as_ptr())) };
        self.require(if value.is_none() && self.has_failed() { REJECT } else { DONE })?;
        Ok(value)
    }

    /// Returns the message's key as the log shows it.
    pub fn key(&self) -> Option<&str> {
        std::str::from_utf8(unsafe { slice((self.host.key)(self.call)) }?).ok()
    }

    /// Returns the number of this attempt, from 1.
    pub fn attempt(&self) -> u32 {
        unsafe { (self.host.attempt)(self.call) + 1 }
    }

    /// Returns the time until the end of `handler_timeout`.
    pub fn time_left(&self) -> Duration {
        Duration::from_millis(unsafe { (self.host.time_left)(self.call) })
    }

    /// Runs a statement with values for $1, $2 and so on.  Returns the number of affected rows.
    pub fn exec(&self, sql: &str, values: &[&dyn ToValue]) -> Result<u64> {
        Ok(self.send(How::Exec, sql, values)?.integer as u64)
    }

    /// Does not wait, which is much faster.  An error fails the message later.
    pub fn queue(&self, sql: &str, values: &[&dyn ToValue]) -> Result<()> {
        self.send(How::Queue, sql, values).map(drop)
    }

    /// Returns an array of rows.
    pub fn query(&self, sql: &str, values: &[&dyn ToValue]) -> Result<Node<'_>> {
        self.node(self.send(How::Query, sql, values)?.node)
    }

    /// Returns the only row, if there is one.  Several rows fail the message.
    pub fn query_row(&self, sql: &str, values: &[&dyn ToValue]) -> Result<Option<Node<'_>>> {
        Ok(self.node(self.send(How::QueryRow, sql, values)?.node)?.present())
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
        self.send_message(exchange, routing_key, &[&body])
    }

    pub fn publish_with(&self, exchange: &str, routing_key: &str, body: impl ToValue, properties: &Json) -> Result<()> {
        self.send_message(exchange, routing_key, &[&body, properties])
    }

    /// Stores a value with the message's key.  `handle` gets that of `perform` from `result`.
    pub fn set_result(&self, value: impl ToValue) -> Result<()> {
        self.require(lend(&[&value], |trees| unsafe { (self.host.set_result_value)(self.call, &trees[0]) })?)
    }

    pub fn result(&self) -> Option<&[u8]> {
        unsafe { slice((self.host.result)(self.call)) }
    }

    /// In `check`: with these options there is no outside call, so only `handle` runs.
    pub fn omit_perform(&self) {
        unsafe { (self.host.omit_entry)(self.call, c("perform").as_ptr()) }
    }

    /// For `dedup: own_key`: the message's row is there already, with the same content.
    pub fn duplicate(&self) -> Result<()> {
        self.require(unsafe { (self.host.duplicate)(self.call) })
    }

    /// Makes the outside call of `perform` or `reconcile`, as their last step.  With `concurrency`,
    /// `work` runs on a thread of its own.  What it returns is the result, or the outcome.
    pub fn background<T: ToValue>(&self, work: impl FnOnce() -> Result<T> + Send + 'static) -> Result<()> {
        self.require(if self.has_failed() { REJECT } else { DONE })?;
        let pending = Box::into_raw(Box::new(Pending::None));
        let ticket = Ticket(self.host, unsafe { (self.host.defer)(self.call, pending.cast()) });
        if ticket.1 == 0 {
            drop(unsafe { Box::from_raw(pending) });
            return self.finish(work()?.to_value()?);
        }
        let run = move || {
            let _completes_at_the_end = ticket;
            Sendable(match work().and_then(|result| result.to_value()) {
                Err(Error::Other(other)) => Err(Error::Other(other.to_string().into())),
                end => end,
            })
        };
        unsafe { *pending = thread::Builder::new().spawn(run).ok() };
        Ok(())
    }

    /// Keeps one value from `open` to `close`, for this consumer or route.
    pub fn set_state<T: Any>(&self, value: T) -> Result<()> {
        if !self.held().is_null() {
            return Err(self.misuse("set_state: there is a state already"));
        }
        unsafe { (self.host.set_state)(self.call, Box::into_raw(Box::new(Box::new(value) as Box<dyn Any>)).cast()) };
        Ok(())
    }

    pub fn state<T: Any>(&self) -> Result<&T> {
        let held = unsafe { self.held().as_ref() }.and_then(|state| state.downcast_ref());
        held.ok_or_else(|| self.misuse("state: open has set none of this type"))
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
        Ok(self.at(tree))
    }

    fn at(&self, tree: *const abi::Tree) -> Node<'_> {
        Node { cx: self, tree }
    }

    fn held(&self) -> *mut Box<dyn Any> {
        unsafe { (self.host.state)(self.call) }.cast()
    }

    fn send(&self, how: How, sql: &str, values: &[&dyn ToValue]) -> Result<abi::Reading> {
        let (sql, mut read) = (self.c(sql)?, unsafe { std::mem::zeroed() });
        self.require(lend(values, |trees| unsafe {
            (self.host.execute)(self.call, sql.as_ptr(), trees.len() as u32, trees.as_ptr(), how as i32, &mut read)
        })?)?;
        Ok(read)
    }

    /// `values` has the body, and may have the properties.
    fn send_message(&self, exchange: &str, routing_key: &str, values: &[&dyn ToValue]) -> Result<()> {
        let (exchange, key) = (self.c(exchange)?, self.c(routing_key)?);
        self.require(lend(values, |trees| unsafe {
            let properties = trees.get(1).map_or(null(), |tree| tree);
            (self.host.publish_value)(self.call, exchange.as_ptr(), key.as_ptr(), &trees[0], properties)
        })?)
    }

    fn finish(&self, result: Value) -> Result<()> {
        match result.kind == Kind::Null as u32 {
            true => Ok(()),
            false => self.set_result(Json(result, Arc::default())),
        }
    }

    fn attach_error(&self, text: &str) {
        let name = c("error");
        unsafe { (self.host.attach)(self.call, name.as_ptr(), raw(text.as_bytes())) }
    }

    fn end(&self, error: Error, which: usize) -> i32 {
        let (host, call) = (self.host, self.call);
        let reason = c(match &error {
            Error::Reject(reason) | Error::Retry(reason) | Error::Unknown(reason) => reason,
            Error::RetryIn(_, reason) | Error::HoldBack(_, reason) | Error::Wait(reason) => reason,
            _ => "",
        });
        match error {
            Error::Reject(_) => unsafe { (host.reject)(call, reason.as_ptr()) },
            Error::Retry(_) => unsafe { (host.retry)(call, reason.as_ptr(), 0) },
            Error::RetryIn(delay, _) => unsafe { (host.retry)(call, reason.as_ptr(), delay.as_millis() as u64) },
            Error::HoldBack(least, _) => unsafe { (host.hold_back)(call, reason.as_ptr(), least.as_millis() as u64) },
            Error::Wait(_) => unsafe { (host.wait)(call, reason.as_ptr()) },
            Error::Mismatch => unsafe { (host.mismatch)(call) },
            Error::Unknown(_) => unsafe { (host.unknown)(call, reason.as_ptr()) },
            Error::Again => unsafe { (host.again)(call) },
            Error::Failed { result, .. } => result,
            Error::Other(other) => {
                self.attach_error(&other.to_string());
                if which == On::Handle as usize && is_bad_json(&*other) && !self.has_failed() {
                    return self.end(Error::Reject("the plugin returned an error of serde_json".into()), which);
                }
                self.fail("the plugin returned an error".into(), which)
            }
        }
    }

    fn fail(&self, reason: String, which: usize) -> i32 {
        match which == On::Perform as usize || which == On::Collect as usize {
            _ if self.has_failed() => DONE, // The first error decides.
            true => self.end(Error::Unknown(reason), which),
            false => self.end(Error::Retry(reason), which),
        }
    }
}

/// The thread that makes a call returns this.  Its error holds nothing but texts.
struct Sendable(Result<Value>);
unsafe impl Send for Sendable {}
type Pending = Option<thread::JoinHandle<Sendable>>;

struct Ticket(&'static abi::Host, usize);

impl Drop for Ticket {
    fn drop(&mut self) {
        unsafe { (self.0.complete)(self.1) }
    }
}

fn collect(cx: &Context) -> Result<()> {
    let pending = unsafe { Box::<Pending>::from_raw((cx.host.deferred)(cx.call).cast()) };
    let thread = pending.ok_or_else(|| Error::Retry("no thread could be started".into()))?;
    cx.finish(thread.join().unwrap_or_else(|cause| panic::resume_unwind(cause)).0?)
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

/// The first five are in the order of `INBOXD_HAS_HANDLE` and the following.
#[derive(Clone, Copy)]
enum On {
    Handle,
    Perform,
    Reconcile,
    AfterCommit,
    Collect,
    Check,
    Open,
    Close,
}

macro_rules! callbacks {
    ($($name:ident: $which:ident),*) => {
        $(
            /// inboxd/plugin.h describes this callback.
            pub fn $name(self, callback: Callback) -> Self {
                self.on(On::$which, callback)
            }
        )*

        fn on(mut self, which: On, callback: Callback) -> Self {
            self.callbacks[which as usize] = Some(callback);
            self
        }
    };
}

/// Gives a route of the configuration its own callbacks: `Route::new("order.booked", record).perform(charge)`.
/// The name may also be that of a consumer without routes, or CONSUMER/ROUTE.
pub struct Route {
    name: abi::Text,
    callbacks: [Option<Callback>; 8],
}

impl Route {
    pub fn new(name: &str, handle: Callback) -> Route {
        Route { name: c(name).into_raw(), callbacks: Default::default() }.on(On::Handle, handle)
    }

    callbacks! { perform: Perform, reconcile: Reconcile, after_commit: AfterCommit }
}

/// `Plugin::new(handle)` has one function for all routes, and `Plugin::default().route(...)` one for each.
#[derive(Default)]
pub struct Plugin {
    version: Option<CString>,
    flags: u64,
    options: Vec<abi::Opt>,
    statements: Vec<abi::Text>,
    counters: Vec<abi::Counter>,
    routes: Vec<Route>,
    entries: Vec<abi::RouteEntry>,
    callbacks: [Option<Callback>; 8],
}

impl Plugin {
    pub fn new(handle: Callback) -> Plugin {
        Plugin::default().on(On::Handle, handle)
    }

    callbacks! { check: Check, open: Open, close: Close, perform: Perform, reconcile: Reconcile, after_commit: AfterCommit }

    /// Routes that the plugin does not name use its own callbacks, or are refused.
    pub fn route(mut self, route: Route) -> Plugin {
        self.routes.push(route);
        Plugin { flags: self.flags | 256, ..self }
    }

    fn describe_routes(&mut self) {
        self.routes.push(Route { name: null(), callbacks: self.callbacks });
        for route in &mut self.routes {
            route.callbacks[On::Collect as usize] = self.callbacks[On::Collect as usize];
            let bits = (0..=On::Collect as usize).map(|which| u64::from(route.callbacks[which].is_some()) << which);
            self.entries.push(abi::RouteEntry { name: route.name, callbacks: bits.sum() });
        }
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

    /// Allows the option `concurrency`, for a `perform` that uses `background`.
    pub fn concurrent(self) -> Plugin {
        self.on(On::Collect, collect)
    }

    /// The check then requires `outbox: true`.
    pub fn publishes(self) -> Plugin {
        Plugin { flags: self.flags | 16, ..self }
    }

    /// Messages that only queue plain INSERTs share a transaction: see `INBOXD_JOIN_INSERTS` in inboxd/handler.h.
    pub fn join_inserts(self) -> Plugin {
        Plugin { flags: self.flags | 128, ..self }
    }
}

static PLUGIN: AtomicPtr<Plugin> = AtomicPtr::new(null_mut());
static HOST: AtomicPtr<abi::Host> = AtomicPtr::new(null_mut());

thread_local! {
    #[allow(clippy::declare_interior_mutable_const)] // Clippy 1.63 sees the inside of the macro.
    static RUNNING: Cell<*const Context> = const { Cell::new(null()) };
    #[allow(clippy::declare_interior_mutable_const)]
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
    let routes = &(*PLUGIN.load(Ordering::Relaxed)).routes;
    let is_routed = WHICH <= On::Collect as usize && routes.len() > 1;
    let callback = routes[if is_routed { (host.route)(call) as usize } else { routes.len() - 1 }].callbacks[WHICH];
    HOST.store(host as *const _ as *mut _, Ordering::Relaxed);
    RUNNING.with(|running| running.set(&cx));
    let result = panic::catch_unwind(panic::AssertUnwindSafe(|| callback.map_or(Ok(()), |callback| callback(&cx))));
    RUNNING.with(|running| running.set(null()));
    match result {
        Ok(Ok(())) => DONE,
        Ok(Err(error)) => cx.end(error, WHICH),
        Err(_) => cx.fail(format!("panic{}", PANICKED_AT.with(Cell::take)), WHICH),
    }
}

unsafe extern "C" fn close(host: &'static abi::Host, call: abi::Call) {
    run::<{ On::Close as usize }>(host, call);
    let state = (host.state)(call).cast::<Box<dyn Any>>();
    drop((!state.is_null()).then(|| Box::from_raw(state)));
}

fn offer<const WHICH: usize>(plugin: &Plugin) -> abi::Callback {
    plugin.routes.iter().find_map(|route| route.callbacks[WHICH]).map(|_| run::<WHICH> as _)
}

#[no_mangle]
#[allow(non_upper_case_globals)]
static mut inboxd_handler: abi::Handler = abi::Handler {
    abi_major: 1,
    abi_minor: 14,
    size: std::mem::size_of::<abi::Handler>(),
    version: null(),
    flags: 0,
    check: None,
    open: None,
    handle: None,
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
    routes: null(),
};

#[no_mangle]
unsafe extern "C" fn inboxd_describe(h: &mut abi::Handler) {
    let plugin = Box::leak(Box::new(crate::plugin()));
    plugin.options.push(std::mem::zeroed());
    plugin.statements.push(null());
    plugin.counters.push(std::mem::zeroed());
    plugin.describe_routes();
    h.routes = plugin.entries.as_ptr();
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
    h.collect = offer::<{ On::Collect as usize }>(plugin);
    h.close = Some(close);
    PLUGIN.store(plugin, Ordering::Relaxed);
    watch_panics();
}
