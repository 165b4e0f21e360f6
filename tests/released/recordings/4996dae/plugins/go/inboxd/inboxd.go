// SPDX-License-Identifier: MIT

// Package inboxd lets you write a plugin for inboxd in Go 1.19 or later.  `inboxctl init go` starts
// a project.  Build it with -buildmode=c-shared.
//
//	func handle(in *inboxd.Context) error {
//		order := in.Body()
//		return in.Queue("INSERT INTO orders VALUES ($1, $2)", order.Member("id").Text(), order.Member("total"))
//	}
//
//	func init() { inboxd.Register(inboxd.Plugin{Version: "1", Handle: handle}) }
//	func main() {}
//
// Returning nil commits.  Errors stick: after a missing value or a failed statement, the message has
// failed, nodes return zero values, and Err and each statement return an error.  A panic fails the
// attempt with its stack, and the message is retried.
//
// A Context and its nodes are valid in their callback, and in its goroutine only.
package inboxd

/*
#cgo pkg-config: inboxd
#include <inboxd/handler.h>

typedef const struct inboxd_host host;
typedef struct inboxd_call call;
typedef struct inboxd_value value;
typedef const struct inboxd_tree tree;
typedef struct inboxd_rows rows;

// Go cannot call a pointer to a function.
#define LEND(type, name, parameters, ...) \
	static inline type call_##name parameters { return h->name(__VA_ARGS__); }
LEND(void *, alloc, (host *h, call *c, size_t n), c, n)
LEND(value, get, (host *h, call *c, char *source), c, source)
LEND(value, idempotency_key, (host *h, call *c, char *step), c, step)
LEND(int32_t, exec, (host *h, call *c, char *sql, uint32_t n, value *args, rows **r), c, sql, n, args, r)
LEND(int32_t, queue, (host *h, call *c, char *sql, uint32_t n, value *args), c, sql, n, args)
LEND(uint64_t, rows_affected, (host *h, rows *r), r)
LEND(value, bytea, (host *h, call *c, value v), c, v)
LEND(int32_t, retry, (host *h, call *c, char *why), c, why, 0)
LEND(int32_t, reject, (host *h, call *c, char *why), c, why)
LEND(int32_t, unknown, (host *h, call *c, char *why), c, why)
LEND(int32_t, again, (host *h, call *c), c)
LEND(int32_t, is_failed, (host *h, call *c), c)
LEND(int32_t, set_result, (host *h, call *c, value v, char *type), c, v.data, v.size, type)
LEND(value, result, (host *h, call *c), c)
LEND(int32_t, publish, (host *h, call *c, char *to, char *key, value v, char *more), c, to, key, v, more, NULL)
LEND(void, log, (host *h, call *c, int32_t level, char *text), c, level, text)
LEND(void, attach, (host *h, call *c, char *name, value v), c, name, v)
LEND(tree *, json_tree, (host *h, call *c, value v), c, v)
LEND(tree *, rows_tree, (host *h, call *c, rows *r), c, r)
LEND(tree *, option_tree, (host *h, call *c), c)
LEND(void, unexpected, (host *h, call *c, char *f, tree *t, char *name, char *wanted), c, f, t, name, wanted)
LEND(int32_t, misuse, (host *h, call *c, char *why), c, why)
LEND(const char *, sqlstate, (host *h, call *c), c)
LEND(void, count, (host *h, call *c, char *name, uint64_t n), c, name, n)

enum { CHECK, OPEN, HANDLE, PERFORM, RECONCILE, AFTER_COMMIT, CLOSE };
extern int32_t inboxdRun(void *h, call *c, int which);
extern unsigned inboxdDescribe(struct inboxd_handler *h);

#define RUN(which) static int32_t run_##which(host *h, call *c) { return inboxdRun((void *)h, c, which); }
RUN(CHECK) RUN(OPEN) RUN(HANDLE) RUN(PERFORM) RUN(RECONCILE) RUN(AFTER_COMMIT)
static void run_CLOSE(host *h, call *c) { inboxdRun((void *)h, c, CLOSE); }
static int32_t too_old(host *h, call *c) { return h->bad_option(c, "", "this plugin needs inboxd 0.4 or later"); }

// cgo compiles this text twice, so both definitions are weak.
__attribute__((weak)) INBOXD_EXPORT struct inboxd_handler inboxd_handler = {
	INBOXD_ABI_MAJOR, INBOXD_ABI_MINOR, sizeof(struct inboxd_handler), .check = too_old, .handle = too_old};

#define OFFER(field, which) h->field = offered >> which & 1 ? run_##which : NULL
__attribute__((weak)) INBOXD_EXPORT void inboxd_describe(struct inboxd_handler *h)
{
	const unsigned offered = inboxdDescribe(h);
	OFFER(check, CHECK); OFFER(open, OPEN); OFFER(handle, HANDLE); OFFER(perform, PERFORM);
	OFFER(reconcile, RECONCILE); OFFER(after_commit, AFTER_COMMIT); OFFER(close, CLOSE);
}
*/
import "C"

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
	"unsafe"
)

// ---- outcomes

type outcome struct{ kind, reason string }

func (o *outcome) Error() string { return o.reason }

// Reject parks the message for a person.  The reason is logged, so put no personal data into it.
func Reject(format string, a ...any) error { return &outcome{"reject", fmt.Sprintf(format, a...)} }

// Retry lets the message run again later.  So does any other error, whose text is not logged.
func Retry(format string, a ...any) error { return &outcome{"retry", fmt.Sprintf(format, a...)} }

// Unknown says in Perform that the effect may have happened.
func Unknown(format string, a ...any) error { return &outcome{"unknown", fmt.Sprintf(format, a...)} }

// ErrAgain says in Reconcile that the effect has not happened.
var ErrAgain = errors.New("the effect has not happened")

// Failed is an error whose reason inboxd knows already.
type Failed struct {
	SQLState string // It is that of a failed statement, or empty.
	result   C.int32_t
}

func (f *Failed) Error() string { return strings.TrimSpace("the message has failed " + f.SQLState) }

// ---- reading: JSON, rows and options are all trees of nodes

// Kind says what a node is.  A Record is a row, or a map of options.
type Kind int

// These are the kinds.
const (
	Null    Kind = C.INBOXD_IS_NULL
	Bool    Kind = C.INBOXD_IS_BOOL
	Number  Kind = C.INBOXD_IS_NUMBER
	String  Kind = C.INBOXD_IS_STRING
	Array   Kind = C.INBOXD_IS_ARRAY
	Object  Kind = C.INBOXD_IS_OBJECT
	Record  Kind = C.INBOXD_IS_RECORD
	Bytes   Kind = C.INBOXD_IS_BYTES
	Invalid Kind = C.INBOXD_IS_INVALID
)

// A Node fails the message if a method finds another kind than it needs.
type Node struct {
	in   *Context
	tree *C.tree
}

// A failed read gives nothing, and a missing optional member gives absent.
var nothing, absent = C.tree{}, C.tree{name: C.value{data: C.CString("")}}

func view(v C.value) []byte { return unsafe.Slice((*byte)(unsafe.Pointer(v.data)), v.size) }

// Kind returns the kind of the node.
func (n Node) Kind() Kind { return Kind(n.tree.kind) }

// Name returns the name of a member.
func (n Node) Name() string { return string(view(n.tree.name)) }

// Member returns a member or column, which must be there, but may be null.
func (n Node) Member(name string) Node { return n.find("Member", name, false) }

// Optional returns a null for a member that is missing.
func (n Node) Optional(name string) Node { return n.find("Optional", name, true) }

// Has returns whether the member is there, and is not null.
func (n Node) Has(name string) bool { return n.find("Has", name, true).Kind() != Null }

// Text returns a string.
func (n Node) Text() string { return n.text("Text", 1<<String, "a string") }

// Scalar returns a string, a number or a bool as it is written.
func (n Node) Scalar() string { return n.text("Scalar", 1<<String|1<<Number|1<<Bool, "a single value") }

// Bytes returns a string or a bytea.
func (n Node) Bytes() []byte { return []byte(n.text("Bytes", 1<<String|1<<Bytes, "a string or bytes")) }

// Bool returns true or false.
func (n Node) Bool() bool { return n.text("Bool", 1<<Bool, "true or false") == "true" }

// Int returns a whole number.
func (n Node) Int() int64 {
	text := n.text("Int", 1<<Number, "a number")
	if digits, rest, _ := strings.Cut(text, "."); strings.Trim(rest, "0") == "" {
		text = digits
	}
	value, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		n.refuse("Int", nil, "a whole number of 64 bits")
		return 0
	}
	return value
}

// Float returns any number.
func (n Node) Float() float64 {
	value, err := strconv.ParseFloat(n.text("Float", 1<<Number, "a number"), 64)
	if err != nil {
		n.refuse("Float", nil, "one that a float64 can hold")
	}
	return value
}

// Items returns the elements of an array, or rows.
func (n Node) Items() []Node { return n.children("Items", n.Kind() == Array, "an array") }

// Members returns the members of an object, or the columns of a row.
func (n Node) Members() []Node { return n.children("Members", n.isMap(), "an object") }

// Item returns an element of an array, or a column of a row.
func (n Node) Item(index int) Node {
	if n.Kind() != Array && n.Kind() != Record {
		return n.refuse("Item", nil, "an array")
	}
	if index < 0 || index >= len(n.trees()) {
		return n.refuse("Item", n.in.text(strconv.Itoa(index)), "")
	}
	return Node{n.in, &n.trees()[index]}
}

// MarshalJSON lets a node be a part of what JSON writes.
func (n Node) MarshalJSON() ([]byte, error) {
	switch n.Kind() {
	case Null:
		return []byte("null"), nil
	case Bool, Number:
		return []byte(n.Scalar()), nil
	case String:
		return json.Marshal(n.Text())
	case Array:
		return json.Marshal(n.Items())
	case Object, Record:
		members := map[string]Node{}
		for _, member := range n.Members() {
			members[member.Name()] = member
		}
		return json.Marshal(members)
	}
	n.refuse("writing JSON", nil, "a value that JSON has")
	return nil, n.in.Err()
}

func (n Node) trees() []C.tree { return unsafe.Slice(n.tree.items, n.tree.count) }

// PHP writes an empty object as [].
func (n Node) isMap() bool {
	return n.Kind() == Object || n.Kind() == Record || n.Kind() == Array && n.tree.count == 0 && n.tree.text.data != nil
}

func (n Node) refuse(function string, name *C.char, wanted string) Node {
	in := n.in
	isFirst := in.Err() == nil
	C.call_unexpected(in.host, in.call, in.text(function), n.tree, name, in.text(wanted))
	if isFirst {
		in.attach("backtrace", backtrace())
	}
	return Node{in, &nothing}
}

func (n Node) text(function string, kinds uint, wanted string) string {
	if kinds>>n.Kind()&1 == 0 {
		n.refuse(function, nil, wanted)
		return ""
	}
	return string(view(n.tree.text))
}

func (n Node) children(function string, isRight bool, wanted string) []Node {
	if !isRight {
		n = n.refuse(function, nil, wanted)
	}
	nodes := make([]Node, n.tree.count)
	for i := range nodes {
		nodes[i] = Node{n.in, &n.trees()[i]}
	}
	return nodes
}

func (n Node) find(function, name string, isOptional bool) Node {
	if isOptional && n.Kind() == Null {
		return n
	}
	if !n.isMap() {
		return n.refuse(function, nil, "an object or a row")
	}
	for trees, i := n.trees(), int(n.tree.count)-1; i >= 0; i-- {
		if string(view(trees[i].name)) == name {
			return Node{n.in, &trees[i]}
		}
	}
	if isOptional && n.Kind() != Record {
		return Node{n.in, &absent}
	}
	return n.refuse(function, n.in.text(name), "")
}

// ---- values for statements and messages

// JSON marks a value that is sent as encoding/json writes it.  Other values are strings, numbers,
// bools, nil, []byte for a bytea, time.Time, nodes, and pointers to these.
type JSON struct{ Value any }

func (in *Context) value(x any) (v C.value, isJSON bool) {
	switch x := x.(type) {
	case nil:
		return v, false
	case []byte:
		return C.call_bytea(in.host, in.call, in.copy(string(x))), false
	case time.Time:
		return in.copy(x.Format(time.RFC3339Nano)), false
	case JSON:
		text, err := json.Marshal(x.Value)
		if err != nil || !utf8.Valid(text) {
			in.misuse("writing JSON: it cannot hold this %T", x.Value)
		}
		return in.copy(string(text)), true
	case Node:
		if x.Kind() <= String {
			return x.tree.text, false
		} else if x.Kind() == Bytes {
			return in.value(x.Bytes())
		}
		return in.value(JSON{x})
	}
	switch r := reflect.ValueOf(x); {
	case r.Kind() == reflect.Pointer && r.IsNil():
	case r.Kind() == reflect.Pointer:
		return in.value(r.Elem().Interface())
	case r.Kind() == reflect.String:
		v = in.copy(r.String())
	case r.Kind() == reflect.Bool:
		v = in.copy(strconv.FormatBool(r.Bool()))
	case r.CanInt():
		v = in.copy(strconv.FormatInt(r.Int(), 10))
	case r.CanUint():
		v = in.copy(strconv.FormatUint(r.Uint(), 10))
	case r.CanFloat():
		v = in.copy(strconv.FormatFloat(r.Float(), 'f', -1, r.Type().Bits()))
	default:
		in.misuse("a value cannot be a %T; for JSON, use inboxd.JSON", x)
	}
	return v, false
}

// ---- what a callback gets

// Level is that of a log line.
type Level int

// These are the levels.
const (
	Error   Level = C.INBOXD_LOG_ERROR
	Warning Level = C.INBOXD_LOG_WARNING
	Info    Level = C.INBOXD_LOG_INFO
	Debug   Level = C.INBOXD_LOG_DEBUG
)

// Context gives a callback its message and its transaction.
type Context struct {
	host       *C.host
	call       *C.call
	failure    *Failed
	savepoints int
}

// Err returns an error if the message has failed.  Ask it before anything that a rollback cannot undo.
func (in *Context) Err() error {
	if C.call_is_failed(in.host, in.call) == 0 {
		in.failure = nil
		return nil
	}
	return in.require(C.INBOXD_REJECT)
}

// Body returns the body as JSON.
func (in *Context) Body() Node { return Node{in, C.call_json_tree(in.host, in.call, C.value{})} }

// Parse reads any other JSON text.
func (in *Context) Parse(text string) Node {
	return Node{in, C.call_json_tree(in.host, in.call, in.copy(text))}
}

// Options returns the consumer's `options`.
func (in *Context) Options() Node { return Node{in, C.call_option_tree(in.host, in.call)} }

// Get returns a value by its source: "message_id", "header:tenant", "body" and so on.
func (in *Context) Get(source string) (value string, isThere bool) {
	v := C.call_get(in.host, in.call, in.text(source))
	return string(view(v)), v.data != nil
}

// Exec runs a statement with values for $1, $2 and so on.  It returns the number of affected rows.
func (in *Context) Exec(sql string, values ...any) (int64, error) {
	rows, err := in.send(true, sql, values)
	return int64(C.call_rows_affected(in.host, rows)), err
}

// Queue does not wait, which is much faster.  An error of the server fails the message later.
func (in *Context) Queue(sql string, values ...any) error {
	_, err := in.send(false, sql, values)
	return err
}

// Query returns an array of rows.
func (in *Context) Query(sql string, values ...any) (Node, error) {
	rows, err := in.send(true, sql, values)
	return Node{in, C.call_rows_tree(in.host, in.call, rows)}, err
}

// QueryRow returns the only row, or a null if there is none.  Several rows fail the message.
func (in *Context) QueryRow(sql string, values ...any) (Node, error) {
	rows, err := in.Query(sql, values...)
	if rows.tree.count == 1 {
		return rows.Item(0), nil
	} else if rows.tree.count > 1 {
		err = in.misuse("QueryRow: the statement has returned %d rows", rows.tree.count)
	}
	return Node{in, &nothing}, err
}

// Catching runs work behind a savepoint.  If a statement of it fails with an SQLSTATE that begins
// with this text, it rolls back to there and returns true.
func (in *Context) Catching(sqlstate string, work func() error) (bool, error) {
	if len(sqlstate) != 2 && len(sqlstate) != 5 {
		return false, in.misuse("Catching: an SQLSTATE has 5 characters, and a class has 2")
	}
	in.savepoints++
	defer func() { in.savepoints-- }()
	name := fmt.Sprint("inboxd_plugin_", in.savepoints)
	if _, err := in.Exec("SAVEPOINT " + name); err != nil {
		return false, err
	}
	err := work()
	isCaught := in.Err() != nil && strings.HasPrefix(in.failure.SQLState, sqlstate)
	if isCaught {
		_, err = in.Exec("ROLLBACK TO " + name)
	}
	if err == nil {
		_, err = in.Exec("RELEASE " + name)
	}
	return isCaught && err == nil, err
}

// Publish sends a message after the commit.  JSON gets its content type.
func (in *Context) Publish(exchange, routingKey string, body any) error {
	return in.PublishWith(exchange, routingKey, body, nil)
}

// PublishWith takes properties such as {"type": "paid", "headers": {"shop": 1}} instead.
func (in *Context) PublishWith(exchange, routingKey string, body any, properties map[string]any) error {
	content, isJSON := in.value(body)
	var more C.value
	if properties == nil && isJSON {
		properties = map[string]any{"content_type": "application/json"}
	}
	if properties != nil {
		more, _ = in.value(JSON{properties})
	}
	return in.require(C.call_publish(in.host, in.call, in.text(exchange), in.text(routingKey), content, more.data))
}

// SetResult stores a value with the message's key.  Handle gets that of Perform from Result.
func (in *Context) SetResult(value any) error {
	v, isJSON := in.value(value)
	contentType := "text/plain"
	if isJSON {
		contentType = "application/json"
	}
	return in.require(C.call_set_result(in.host, in.call, v, in.text(contentType)))
}

// Result returns what SetResult has got, also in an earlier attempt.
func (in *Context) Result() string { return string(view(C.call_result(in.host, in.call))) }

// IdempotencyKey returns a key for another system, which is the same in all attempts.  step may be empty.
func (in *Context) IdempotencyKey(step string) string {
	var name *C.char
	if step != "" {
		name = in.text(step)
	}
	key := C.call_idempotency_key(in.host, in.call, name)
	if key.data == nil {
		in.misuse("IdempotencyKey: there is no message with a key here")
	}
	return string(view(key))
}

// Logf writes a log line with consumer and key.
func (in *Context) Logf(level Level, format string, a ...any) {
	C.call_log(in.host, in.call, C.int32_t(level), in.copy(fmt.Sprintf(format, a...)).data)
}

// Count adds n to the metric inboxd_plugin_NAME_total, once for each attempt.
func (in *Context) Count(name string, n uint64) {
	C.call_count(in.host, in.call, in.text(name), C.uint64_t(n))
}

// copy puts a text into inboxd's memory, because C must not get pointers to pointers of Go.
func (in *Context) copy(text string) C.value {
	v := C.value{data: (*C.char)(C.call_alloc(in.host, in.call, C.size_t(len(text)+1))), size: C.size_t(len(text))}
	copy(view(v), text)
	return v
}

func (in *Context) text(text string) *C.char {
	if strings.Contains(text, "\x00") {
		in.misuse("a statement or name has a NUL inside")
	}
	return in.copy(text).data
}

func (in *Context) attach(name, text string) {
	C.call_attach(in.host, in.call, in.text(name), in.copy(text))
}

func (in *Context) require(result C.int32_t) error {
	if result == C.INBOXD_DONE {
		return in.Err()
	}
	if in.failure == nil {
		in.failure = &Failed{C.GoString(C.call_sqlstate(in.host, in.call)), result}
	}
	return in.failure
}

func (in *Context) misuse(format string, a ...any) error {
	result := C.call_misuse(in.host, in.call, in.copy(fmt.Sprintf(format, a...)).data)
	in.attach("backtrace", backtrace())
	return in.require(result)
}

func (in *Context) send(waits bool, sql string, values []any) (*C.rows, error) {
	var rows *C.rows
	args := make([]C.value, len(values)+1)
	for i, value := range values {
		args[i], _ = in.value(value)
	}
	if !waits {
		return nil, in.require(C.call_queue(in.host, in.call, in.text(sql), C.uint32_t(len(values)), &args[0]))
	}
	err := in.require(C.call_exec(in.host, in.call, in.text(sql), C.uint32_t(len(values)), &args[0], &rows))
	return rows, err
}

// backtrace leaves out the frames of Go's runtime and of this file.
func backtrace() string {
	var addresses [64]uintptr
	var lines []string
	frames := runtime.CallersFrames(addresses[:runtime.Callers(1, addresses[:])])
	own, more := frames.Next()
	for more {
		var at runtime.Frame
		at, more = frames.Next()
		if at.File != own.File && !strings.HasPrefix(at.Function, "runtime.") && !strings.HasPrefix(at.Function, "_cgo") {
			lines = append(lines, fmt.Sprintf("#%-2d %s at %s:%d", len(lines), at.Function, at.File, at.Line))
		}
	}
	return strings.Join(lines, "\n")
}

// The text of a panic or of another error may quote the message, so it is stored and not logged.
func (in *Context) fail(reason string, text any, isPerform bool) C.int32_t {
	in.attach("error", fmt.Sprint(text))
	if isPerform {
		return C.call_unknown(in.host, in.call, in.text(reason))
	}
	return C.call_retry(in.host, in.call, in.text(reason))
}

func (in *Context) end(err error, isPerform bool) C.int32_t {
	var own *outcome
	var failed *Failed
	switch {
	case errors.As(err, &failed):
		return failed.result
	case errors.As(err, &own) && own.kind == "reject":
		return C.call_reject(in.host, in.call, in.copy(own.reason).data)
	case own != nil && own.kind == "retry":
		return C.call_retry(in.host, in.call, in.copy(own.reason).data)
	case own != nil:
		return C.call_unknown(in.host, in.call, in.copy(own.reason).data)
	case in.Err() != nil:
		return in.failure.result
	case err == nil:
		return C.INBOXD_DONE
	case errors.Is(err, ErrAgain):
		return C.call_again(in.host, in.call)
	}
	return in.fail("the plugin returned an error", err, isPerform)
}

// ---- the plugin

// Type is that of an option.  A duration is read as milliseconds, and a secret as the content of
// the file or credential that it names.
type Type int

// These are the types.
const (
	TextOption     Type = C.INBOXD_TEXT
	NumberOption   Type = C.INBOXD_NUMBER
	BooleanOption  Type = C.INBOXD_BOOLEAN
	DurationOption Type = C.INBOXD_DURATION
	SizeOption     Type = C.INBOXD_SIZE
	SecretOption   Type = C.INBOXD_SECRET
)

// Option describes a member of the consumer's `options`.  Max 0 is no limit.
type Option struct {
	Name, Help, Default string
	Type                Type
	Required, List      bool
	Min, Max            uint64
}

// Plugin needs only Handle.  inboxd/plugin.h describes the callbacks.
type Plugin struct {
	Version    string
	Options    []Option
	Statements []string          // Each start, check and reload prepares them.
	Counters   map[string]string // It maps each name to its help.
	Publishes  bool              // The check then requires `outbox: true`.

	Check, Open, Handle, Perform, Reconcile, AfterCommit, Close func(*Context) error
}

var registered Plugin

// Register must be called by a function init.
func Register(p Plugin) { registered = p }

func callbacks() [7]func(*Context) error {
	p := &registered
	return [...]func(*Context) error{p.Check, p.Open, p.Handle, p.Perform, p.Reconcile, p.AfterCommit, p.Close}
}

//export inboxdRun
func inboxdRun(functions unsafe.Pointer, handle *C.call, which C.int) (result C.int32_t) {
	in := &Context{host: (*C.host)(functions), call: handle}
	defer func() {
		cause := recover()
		if cause != nil && in.Err() != nil { // The zero values after a failure have caused it.
			result = in.failure.result
		} else if cause != nil {
			in.attach("backtrace", backtrace())
			result = in.fail("panic", cause, which == C.PERFORM)
		}
	}()
	return in.end(callbacks()[which](in), which == C.PERFORM)
}

// table returns n elements and an empty one in the memory of C, where they stay.
func table[T any](n int) []T {
	var none T
	all := unsafe.Slice((*T)(C.malloc(C.size_t(unsafe.Sizeof(none))*C.size_t(n+1))), n+1)
	C.memset(unsafe.Pointer(&all[0]), 0, C.size_t(unsafe.Sizeof(none))*C.size_t(n+1))
	return all
}

func textOrNil(text string) *C.char {
	if text == "" {
		return nil
	}
	return C.CString(text)
}

func flag(isSet bool, bit C.uint32_t) C.uint32_t {
	if isSet {
		return bit
	}
	return 0
}

//export inboxdDescribe
func inboxdDescribe(h *C.struct_inboxd_handler) (offered C.unsigned) {
	p := &registered
	options := table[C.struct_inboxd_option](len(p.Options))
	for i, o := range p.Options {
		options[i] = C.struct_inboxd_option{name: C.CString(o.Name), _type: C.uint32_t(o.Type),
			flags: flag(o.Required, C.INBOXD_REQUIRED) | flag(o.List, C.INBOXD_LIST), min: C.uint64_t(o.Min),
			max: C.uint64_t(o.Max), def: textOrNil(o.Default), help: C.CString(o.Help)}
	}
	statements := table[*C.char](len(p.Statements))
	for i, sql := range p.Statements {
		statements[i] = C.CString(sql)
	}
	counters := table[C.struct_inboxd_counter](len(p.Counters))[:0]
	for name, help := range p.Counters {
		counters = append(counters, C.struct_inboxd_counter{name: C.CString(name), help: C.CString(help)})
	}
	h.version, h.flags = textOrNil(p.Version), C.uint64_t(flag(p.Publishes, C.INBOXD_PUBLISHES))
	h.options, h.statements, h.counters = &options[0], &statements[0], &counters[:1][0]
	for i, callback := range callbacks() {
		offered |= C.unsigned(flag(callback != nil, 1<<i))
	}
	return offered
}
