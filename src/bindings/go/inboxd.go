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
typedef struct inboxd_reading reading;
typedef struct inboxd_ticket ticket;

// Go cannot call a pointer to a function.
#define LEND(type, name, parameters, ...) \
	static inline type call_##name parameters { return h->name(__VA_ARGS__); }
#define ASK(type, name) LEND(type, name, (host *h, call *c), c)
ASK(value, key) ASK(uint32_t, attempt) ASK(uint64_t, time_left) ASK(value, result)
ASK(uint32_t, route) ASK(int32_t, again) ASK(int32_t, duplicate) ASK(int32_t, mismatch) ASK(int32_t, is_failed)
ASK(tree *, header_tree) ASK(tree *, option_tree) ASK(const char *, sqlstate) ASK(void *, deferred)
LEND(void *, alloc, (host *h, call *c, size_t n), c, n)
LEND(value, get, (host *h, call *c, char *source), c, source)
LEND(value, idempotency_key, (host *h, call *c, char *step), c, step)
LEND(int32_t, retry, (host *h, call *c, char *why, uint64_t ms), c, why, ms)
LEND(int32_t, hold_back, (host *h, call *c, char *why, uint64_t ms), c, why, ms)
LEND(int32_t, wait, (host *h, call *c, char *name), c, name)
LEND(int32_t, reject, (host *h, call *c, char *why), c, why)
LEND(int32_t, unknown, (host *h, call *c, char *why), c, why)
LEND(int32_t, misuse, (host *h, call *c, char *why), c, why)
LEND(void, log, (host *h, call *c, int32_t level, char *text), c, level, text)
LEND(void, attach, (host *h, call *c, char *name, value v), c, name, v)
LEND(void, omit_entry, (host *h, call *c, char *name), c, name)
LEND(void, count, (host *h, call *c, char *name, uint64_t n), c, name, n)
LEND(ticket *, defer, (host *h, call *c, uintptr_t data), c, (void *)data)
LEND(void, complete, (host *h, ticket *t), t)
LEND(tree *, json_tree, (host *h, call *c, value v), c, v)
LEND(void, misfit, (host *h, call *c, char *f, tree *t, size_t at, char *why), c, f, t, at, why)
LEND(value, json_text, (host *h, call *c, tree *t), c, t)
LEND(int32_t, execute, (host *h, call *c, char *sql, uint32_t n, tree *t, int32_t how, reading *r), c, sql, n, t, how, r)
LEND(int32_t, publish_value, (host *h, call *c, char *to, char *key, tree *t, tree *more), c, to, key, t, more)
LEND(int32_t, set_result_value, (host *h, call *c, tree *t), c, t)

// Go would check each pointer among the arguments, which costs more than the call.
typedef struct { reading r; int32_t result; } found;
static inline found call_read(uintptr_t h, uintptr_t c, _GoString_ f, uintptr_t t, _GoString_ name, int32_t as, int64_t n)
{
	const int is_named = as == INBOXD_AS_NODE || as == INBOXD_AS_OPTIONAL;
	const value member = {!is_named ? NULL : name.n != 0 ? name.p : "", (size_t)name.n};
	found all = {0};
	all.result = ((host *)h)->read((call *)c, (value){f.p, (size_t)f.n}, (tree *)t, member, as, n, &all.r);
	return all;
}

// The first five are in the order of INBOXD_HAS_HANDLE and the following.
enum { HANDLE, PERFORM, RECONCILE, AFTER_COMMIT, COLLECT, CHECK, OPEN, CLOSE };
extern int32_t inboxdRun(void *h, call *c, int which);
extern unsigned inboxdDescribe(struct inboxd_handler *h);

#define RUN(which) static int32_t run_##which(host *h, call *c) { return inboxdRun((void *)h, c, which); }
RUN(CHECK) RUN(OPEN) RUN(HANDLE) RUN(PERFORM) RUN(RECONCILE) RUN(AFTER_COMMIT) RUN(COLLECT)
static void run_CLOSE(host *h, call *c) { inboxdRun((void *)h, c, CLOSE); }

// cgo compiles this text twice, so both definitions are weak.
__attribute__((weak)) INBOXD_EXPORT struct inboxd_handler inboxd_handler = {
	INBOXD_ABI_MAJOR, INBOXD_ABI_MINOR, sizeof(struct inboxd_handler)};

#define OFFER(field, which) h->field = offered >> which & 1 ? run_##which : NULL
__attribute__((weak)) INBOXD_EXPORT void inboxd_describe(struct inboxd_handler *h)
{
	const unsigned offered = inboxdDescribe(h);
	OFFER(check, CHECK); OFFER(open, OPEN); OFFER(handle, HANDLE); OFFER(perform, PERFORM);
	OFFER(reconcile, RECONCILE); OFFER(after_commit, AFTER_COMMIT); OFFER(collect, COLLECT); h->close = run_CLOSE;
}
*/
import "C"

import (
	"bytes"
	"database/sql/driver"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/big"
	"reflect"
	"regexp"
	"runtime"
	"runtime/cgo"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
	"unsafe"
)

// ---- outcomes

type outcome struct {
	kind   *outcome // One of the variables below has nil.
	reason error
	delay  time.Duration
}

func (o *outcome) Error() string        { return o.reason.Error() }
func (o *outcome) Unwrap() error        { return o.reason }
func (o *outcome) Is(target error) bool { return o.kind != nil && target == o.kind }

// errors.Is finds these in what the functions of their names return.  A callback may also return or wrap them.
var (
	ErrReject   error = &outcome{reason: errors.New("the message is rejected")}
	ErrRetry    error = &outcome{reason: errors.New("the message must run again")}
	ErrHoldBack error = &outcome{reason: errors.New("another system is busy")}
	ErrWait     error = &outcome{reason: errors.New("the message waits")}
	ErrUnknown  error = &outcome{reason: errors.New("the effect may have happened")}
)

// Reject parks the message for a person.  The reason is logged, so put no personal data into it.  As for
// fmt.Errorf, %w wraps an error.
func Reject(format string, a ...any) error {
	return &outcome{ErrReject.(*outcome), fmt.Errorf(format, a...), 0}
}

// Retry lets the message run again later.  So does any other error, whose text is not logged.
func Retry(format string, a ...any) error { return RetryIn(0, format, a...) }

// RetryIn does so after this delay, instead of the configured one.
func RetryIn(delay time.Duration, format string, a ...any) error {
	return &outcome{ErrRetry.(*outcome), fmt.Errorf(format, a...), delay}
}

// HoldBack says that another system is busy.  The consumer waits at least so long, and no attempt is used.
func HoldBack(least time.Duration, format string, a ...any) error {
	return &outcome{ErrHoldBack.(*outcome), fmt.Errorf(format, a...), least}
}

// Wait lets the message run again when its entity has a success, or when the SQL function wake is called with
// this name, which may be empty.  No attempt is used.
func Wait(format string, a ...any) error {
	return &outcome{ErrWait.(*outcome), fmt.Errorf(format, a...), 0}
}

// Unknown says in Perform that the effect may have happened.
func Unknown(format string, a ...any) error {
	return &outcome{ErrUnknown.(*outcome), fmt.Errorf(format, a...), 0}
}

// ErrAgain says in Reconcile that the effect has not happened.
var ErrAgain = errors.New("the effect has not happened")

// ErrMismatch says with `dedup: own_key` that the message's row is there already, with other content.
var ErrMismatch = errors.New("the key is known with other content")

// Failed is an error whose reason inboxd knows already.
type Failed struct {
	SQLState string // It is that of a failed statement, or empty.
	result   C.int32_t
}

func (f *Failed) Error() string { return strings.TrimSpace("the message has failed " + f.SQLState) }

// Is finds ErrReject if a value of the message is missing or does not fit.
func (f *Failed) Is(target error) bool {
	return target == ErrReject && f.result == C.INBOXD_REJECT && f.SQLState == ""
}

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
	in     *Context
	tree   *C.tree
	origin origin
}

type origin int

const (
	ofJSON origin = iota
	ofRow
	ofOptions
)

func view(v C.value) []byte { return unsafe.Slice((*byte)(unsafe.Pointer(v.data)), v.size) }

// Kind returns the kind of the node.
func (n Node) Kind() Kind {
	n.in.isMisled = n.in.isMisled || n.tree == n.in.empty
	return Kind(n.tree.kind)
}

// Name returns the name of a member.
func (n Node) Name() string { return string(view(n.tree.name)) }

// Member returns a member or column, which must be there, but may be null.
func (n Node) Member(name string) Node { return n.at("Member", name, C.INBOXD_AS_NODE, 0) }

// Optional returns a null for a member that is missing.
func (n Node) Optional(name string) Node { return n.at("Optional", name, C.INBOXD_AS_OPTIONAL, 0) }

// Has returns whether the member is there, and is not null.
func (n Node) Has(name string) bool { return n.at("Has", name, C.INBOXD_AS_OPTIONAL, 0).Kind() != Null }

// Item returns an element of an array, or a column of a row.
func (n Node) Item(index int) Node { return n.at("Item", "", C.INBOXD_AS_ITEM, index) }

// Text returns a string.  For a column of an array, composite or JSON type, it returns what PostgreSQL prints.
func (n Node) Text() string { return string(view(n.read("Text", "", C.INBOXD_AS_STRING, 0).text)) }

// Scalar returns a string, a number or a bool as it is written.
func (n Node) Scalar() string { return string(view(n.read("Scalar", "", C.INBOXD_AS_SCALAR, 0).text)) }

// Bytes returns a string or a bytea.
func (n Node) Bytes() []byte {
	return append([]byte{}, view(n.read("Bytes", "", C.INBOXD_AS_BYTES, 0).text)...)
}

// Bool returns true or false.
func (n Node) Bool() bool { return n.read("Bool", "", C.INBOXD_AS_BOOL, 0).integer != 0 }

// Int returns a whole number.
func (n Node) Int() int64 { return int64(n.read("Int", "", C.INBOXD_AS_INT, 0).integer) }

// Scaled returns 1230 for both 12.3 and "12.30", if the scale is 2.  It fails rather than rounds.
func (n Node) Scaled(scale int) int64 {
	return int64(n.read("Scaled", "", C.INBOXD_AS_SCALED, scale).integer)
}

// Float returns any number.
func (n Node) Float() float64 { return float64(n.read("Float", "", C.INBOXD_AS_DOUBLE, 0).real) }

// Items returns the elements of an array, or rows.
func (n Node) Items() []Node { return n.children("Items", C.INBOXD_AS_ARRAY) }

// Members returns the members of an object, or the columns of a row.
func (n Node) Members() []Node { return n.children("Members", C.INBOXD_AS_MAP) }

// MarshalJSON lets a node be a part of what JSON writes.
func (n Node) MarshalJSON() ([]byte, error) {
	if text := C.call_json_text(n.in.host, n.in.call, n.tree); text.data != nil {
		return append([]byte{}, view(text)...), nil
	}
	return nil, n.in.Err()
}

// Decode fills a type of yours as encoding/json does: in.Body().Decode(&order).  If the node does not fit, the
// message is rejected with the place.  A missing or null value fits only a pointer, slice, map or interface, and a
// field with omitempty or omitzero.  So it cannot become an amount of 0.  A json.RawMessage has the same value, but
// not the same bytes: check a signature against in.Get("body").
//
// It also reads rows and options.  A column may go into an sql.Scanner, a bytea into []byte, a date or timestamp
// into a time.Time, which is in UTC if it has no zone, and an interval or a DurationOption into a time.Duration.
func (n Node) Decode(target any) error {
	r := reflect.ValueOf(target)
	if r.Kind() != reflect.Pointer || r.IsNil() {
		return n.in.misuse("Decode: it needs a pointer, and not %T", target)
	}
	if n.in.Err() == nil {
		n.fill(r.Elem())
	}
	return n.in.Err()
}

// misfit fails the message, and returns false.  So do the following functions if the node does not fit.
func (n Node) misfit(format string, a ...any) bool {
	in := n.in
	C.call_misfit(in.host, in.call, in.text("Decode"), n.tree, 0, in.copy(fmt.Sprintf(format, a...)).data)
	in.attach("backtrace", backtrace())
	return false
}

type scanner interface{ Scan(any) error }

var (
	scannerType  = reflect.TypeOf((*scanner)(nil)).Elem()
	jsonReader   = reflect.TypeOf((*json.Unmarshaler)(nil)).Elem()
	textReader   = reflect.TypeOf((*encoding.TextUnmarshaler)(nil)).Elem()
	timeType     = reflect.TypeOf(time.Time{})
	durationType = reflect.TypeOf(time.Duration(0))
)

func (n Node) isScannedBy(t reflect.Type) bool {
	return n.origin == ofRow && reflect.PointerTo(t).Implements(scannerType)
}

func mayBeNil(t reflect.Type) bool {
	kind := t.Kind()
	return kind == reflect.Pointer || kind == reflect.Slice || kind == reflect.Map || kind == reflect.Interface
}

// fill walks through containers itself, because encoding/json accepts a missing member, and tells no place.
func (n Node) fill(v reflect.Value) bool {
	t, kind, is := v.Type(), v.Kind(), n.Kind()
	pointer, hasMembers := reflect.PointerTo(t), is == Object || is == Record
	switch {
	case n.isScannedBy(t):
		return n.scan(v.Addr().Interface().(scanner))
	case is == Null && !mayBeNil(t):
		return n.misfit("%s cannot hold null", t)
	case is == Null:
	case kind == reflect.Pointer:
		return n.fill(pointee(v))
	case kind == reflect.Interface && v.Elem().Kind() == reflect.Pointer && !v.Elem().IsNil() &&
		v.Elem().Type().Elem().Kind() != reflect.Interface:
		return n.fill(v.Elem().Elem())
	case t == timeType && n.origin == ofRow:
		at, isTime := n.time()
		v.Set(reflect.ValueOf(at))
		return isTime || n.misfit("time.Time needs a date, a timestamp or a timestamptz")
	case t == durationType && n.origin == ofRow && is == String:
		return n.fillInterval(v)
	case t == durationType && n.origin == ofOptions && is == Number:
		v.SetInt(n.Int() * int64(time.Millisecond))
		return n.Int() <= math.MaxInt64/int64(time.Millisecond) || n.misfit(tooLong)
	case pointer.Implements(jsonReader) || pointer.Implements(textReader):
	case is == String && n.origin == ofJSON && t == reflect.TypeOf(""):
		v.SetString(n.Text())
		return true
	case kind == reflect.Slice && t.Elem().Kind() == reflect.Uint8 && is != Array && (is == Bytes || n.origin == ofRow):
		v.SetBytes(n.Bytes())
		return true
	case n.origin == ofJSON && (t == reflect.TypeOf([]any{}) || t == reflect.TypeOf(map[string]any{})):
	case kind == reflect.Struct && hasMembers:
		return n.fillFields(v)
	case kind == reflect.Map && hasMembers:
		return n.fillMap(v)
	case (kind == reflect.Slice || kind == reflect.Array) && is == Array:
		return n.fillItems(v)
	}
	text, err := n.MarshalJSON()
	return err == nil && n.unmarshal(text, v)
}

func pointee(v reflect.Value) reflect.Value {
	if v.IsNil() {
		v.Set(reflect.New(v.Type().Elem()))
	}
	return v.Elem()
}

func (n Node) unmarshal(text []byte, v reflect.Value) bool {
	var err error
	if !v.CanInterface() { // It is an embedded struct that is not exported.
		return n.misfit("%s needs an object", v.Type())
	} else if mayBeNil(v.Type()) { // In an interface, a float64 would round ids.
		decoder := json.NewDecoder(bytes.NewReader(text))
		decoder.UseNumber()
		err = decoder.Decode(v.Addr().Interface())
	} else {
		err = json.Unmarshal(text, v.Addr().Interface())
	}
	var wrong *json.UnmarshalTypeError
	if err != nil && errors.As(err, &wrong) {
		return n.misfit("%s cannot hold this %s", wrong.Type, wrong.Value)
	}
	return err == nil || n.misfit("%v", err)
}

func (n Node) fillItems(v reflect.Value) bool {
	items := n.Items()
	if v.Kind() == reflect.Slice {
		v.Set(reflect.MakeSlice(v.Type(), len(items), len(items)))
	} else if v.Len() != len(items) {
		return n.misfit("%s cannot hold %d elements", v.Type(), len(items))
	}
	for i, item := range items {
		if !item.fill(v.Index(i)) {
			return false
		}
	}
	return true
}

func (n Node) fillMap(v reflect.Value) bool {
	t := v.Type()
	if v.IsNil() {
		v.Set(reflect.MakeMap(t))
	}
	for _, member := range n.Members() {
		key, value := reflect.ValueOf(member.Name()), reflect.New(t.Elem()).Elem()
		if t.Key() != key.Type() { // encoding/json converts a key only as a part of a map.
			text, _ := json.Marshal(map[string]bool{member.Name(): true})
			keys := reflect.New(reflect.MapOf(t.Key(), reflect.TypeOf(true))).Elem()
			if !member.unmarshal(text, keys) {
				return false
			}
			key = keys.MapKeys()[0]
		}
		if !member.fill(value) {
			return false
		}
		v.SetMapIndex(key, value)
	}
	return true
}

// time reads the JSON of a column.  Before time zones, offsets had seconds.
func (n Node) time() (time.Time, bool) {
	text, _ := n.MarshalJSON()
	for _, layout := range [...]string{time.RFC3339, time.RFC3339 + ":00", "2006-01-02T15:04:05", "2006-01-02"} {
		if at, err := time.Parse(`"`+layout+`"`, string(text)); err == nil {
			return at, true
		}
	}
	return time.Time{}, false
}

const tooLong = "time.Duration holds at most 292 years"

var intervalForm = regexp.MustCompile(`^(?:(-?\d+) days? ?)?(?:([-+]?)(\d+):(\d\d):([\d.]+))?$`)

func (n Node) fillInterval(v reflect.Value) bool {
	parts := intervalForm.FindStringSubmatch(n.Text())
	if parts == nil || parts[0] == "" {
		return n.misfit("time.Duration needs an interval without months, under the IntervalStyle postgres")
	}
	days, _ := strconv.ParseFloat(parts[1], 64)
	rest, err := time.ParseDuration(fmt.Sprintf("%s0%sh0%sm0%ss", parts[2], parts[3], parts[4], parts[5]))
	v.SetInt(int64(time.Duration(days)*24*time.Hour + rest))
	return err == nil && math.Abs(days*24)+math.Abs(rest.Hours()) < math.MaxInt64/float64(time.Hour) ||
		n.misfit(tooLong)
}

// scan passes what a driver does.  A node does not have the type of its column, so a time is the second choice.
func (n Node) scan(s scanner) bool {
	var value any
	switch n.Kind() {
	case Null:
	case Bool:
		value = n.Bool()
	case Number, String:
		value = n.Scalar()
		if whole, err := strconv.ParseInt(n.Scalar(), 10, 64); err == nil && n.Kind() == Number {
			value = whole
		}
	default:
		value = n.Bytes()
	}
	err := s.Scan(value)
	if err != nil {
		if at, isTime := n.time(); isTime {
			err = s.Scan(at)
		}
	}
	return err == nil || n.misfit("%v", err)
}

type field struct {
	name                 string
	path                 []int
	rank                 int // Of the fields with one name, a single one with the lowest rank counts.
	isOptional, isQuoted bool
}

var fieldsByType = map[reflect.Type][]field{}

// fieldsOf returns the fields that encoding/json fills, with those of embedded structs.
func fieldsOf(t reflect.Type) []field {
	if fields, isKnown := fieldsByType[t]; isKnown {
		return fields
	}
	fieldsByType[t] = nil
	all := collectFields(t, []reflect.Type{t}, nil)
	for i, f := range all {
		isHidden := false
		for k, other := range all {
			isHidden = isHidden || k != i && other.name == f.name && other.rank <= f.rank
		}
		if !isHidden {
			fieldsByType[t] = append(fieldsByType[t], f)
		}
	}
	return fieldsByType[t]
}

func collectFields(t reflect.Type, outer []reflect.Type, above []int) (all []field) {
next:
	for i := 0; i < t.NumField(); i++ {
		f, inner, path := t.Field(i), t.Field(i).Type, append(above[:len(above):len(above)], i)
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		if inner.Kind() == reflect.Pointer {
			inner = inner.Elem()
		}
		isEmbedded, rank := f.Anonymous && inner.Kind() == reflect.Struct, 2*len(outer)
		switch {
		case f.Tag.Get("json") == "-" || !f.IsExported() && !isEmbedded:
			continue
		case isEmbedded && name == "":
			for _, seen := range outer {
				if seen == inner {
					continue next
				}
			}
			all = append(all, collectFields(inner, append(outer, inner), path)...)
			continue
		case name == "":
			name, rank = f.Name, rank+1
		}
		isScalar := inner.Kind() <= reflect.Float64 || inner.Kind() == reflect.String
		isQuoted := isScalar && strings.Contains(options, "string")
		isOptional := mayBeNil(f.Type) || strings.Contains(options, "omit")
		all = append(all, field{name, path, rank, isOptional, isQuoted})
	}
	return all
}

// fieldNamed returns an index, or -1.  encoding/json ignores the case of a name unless a field has exactly that one.
func fieldNamed(fields []field, name string) int {
	found := -1
	for i := range fields {
		if fields[i].name == name {
			return i
		} else if found < 0 && strings.EqualFold(fields[i].name, name) {
			found = i
		}
	}
	return found
}

func (n Node) fillField(f field, v reflect.Value) bool {
	for _, i := range f.path {
		if v.Kind() == reflect.Pointer {
			v = pointee(v)
		}
		if v = v.Field(i); v.Kind() == reflect.Pointer && v.IsNil() && !v.CanSet() {
			return n.in.misuse("Decode: it cannot set the embedded %s, which is not exported", v.Type()) == nil
		}
	}
	t := v.Type()
	isNull := n.Kind() == Null || f.isQuoted && n.Kind() == String && n.Text() == "null"
	switch {
	case n.isScannedBy(t):
	case isNull && !f.isOptional:
		return n.misfit("%s cannot hold null", t)
	case isNull:
		return n.unmarshal([]byte("null"), v)
	case f.isQuoted: // encoding/json knows that option only for a field.
		holder := reflect.New(reflect.StructOf([]reflect.StructField{{Name: "V", Type: t, Tag: `json:",string"`}})).Elem()
		text, _ := n.MarshalJSON()
		defer v.Set(holder.Field(0))
		return n.unmarshal(fmt.Appendf(nil, `{"V":%s}`, text), holder)
	}
	return n.fill(v)
}

func (n Node) fillFields(v reflect.Value) bool {
	fields := fieldsOf(v.Type())
	isThere := make([]bool, len(fields))
	for _, member := range n.Members() {
		if i := fieldNamed(fields, string(view(member.tree.name))); i >= 0 {
			isThere[i] = true
			if !member.fillField(fields[i], v) {
				return false
			}
		}
	}
	for i, f := range fields {
		if !isThere[i] && !f.isOptional {
			return n.misfit("it has no member %q", f.name)
		}
	}
	return true
}

func address[T any](pointer *T) C.uintptr_t { return C.uintptr_t(uintptr(unsafe.Pointer(pointer))) }

func (n Node) read(function, name string, as C.int32_t, number int) C.reading {
	in := n.in
	isFirst := !in.isMisled && n.tree != in.empty
	call := C.uintptr_t(uintptr(unsafe.Pointer(in.call)))
	found := C.call_read(address(in.host), call, function, address(n.tree), name, as, C.int64_t(number))
	if found.result != C.INBOXD_DONE && isFirst {
		in.attach("backtrace", backtrace())
		in.isMisled = true
	}
	in.isMisled = in.isMisled || !isFirst
	return found.r
}

func (n Node) at(function, name string, as C.int32_t, number int) Node {
	return n.inner(n.read(function, name, as, number).node)
}

// The items of a column of JSON are no columns.  The text of PostgreSQL's own array ends with a brace.
func (n Node) inner(tree *C.tree) Node {
	if kind := Kind(n.tree.kind); kind == Object || kind == Array && bytes.HasSuffix(view(n.tree.text), []byte("]")) {
		n.origin = ofJSON
	}
	return Node{n.in, tree, n.origin}
}

func (n Node) children(function string, as C.int32_t) []Node {
	all := n.read(function, "", as, 0).node
	trees, nodes := unsafe.Slice(all.items, all.count), make([]Node, all.count)
	for i := range nodes {
		nodes[i] = n.inner(&trees[i])
	}
	return nodes
}

// ---- values for statements and messages

// JSON marks a value that is sent as encoding/json writes it.  Other values are strings, numbers, bools,
// nil, []byte for a bytea, slices, maps, time.Time, time.Duration, nodes, a driver.Valuer, and pointers
// to these.  Each is converted for the type of its parameter: see docs/values.md.
type JSON struct{ Value any }

// Decimal(1230, 2) is exactly 12.30.
func Decimal(units int64, scale int) json.Number {
	one := new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(scale)), nil)
	return json.Number(new(big.Rat).SetFrac(big.NewInt(units), one).FloatString(scale))
}

func (in *Context) plain(kind C.uint32_t, text string) C.tree {
	return C.tree{kind: kind, text: in.copy(text)}
}

var valuerType = reflect.TypeOf((*driver.Valuer)(nil)).Elem()

// parameter follows database/sql and pgx: the method Value comes first, and a nil slice or map is NULL.
func (in *Context) parameter(x any) C.tree {
	r := reflect.ValueOf(x)
	valuer, isValuer := x.(driver.Valuer)
	wrapped, isJSON := x.(JSON)
	switch {
	case isValuer && !(isNil(x) && r.Kind() == reflect.Pointer && r.Type().Elem().Implements(valuerType)):
		return in.valueOf(valuer, in.parameter)
	case isNil(x) || isJSON && isNil(wrapped.Value):
		return C.tree{}
	}
	tree := in.convert(x, in.parameter)
	if r.Kind() == reflect.Map && r.Type().Key().Kind() == reflect.String && tree.kind == C.INBOXD_OWN_JSON {
		in.addMembers(&tree, r)
	}
	return tree
}

func isNil(x any) bool { return x == nil || mayBeNil(reflect.TypeOf(x)) && reflect.ValueOf(x).IsNil() }

// addMembers gives the JSON of a map the values that a composite type needs, such as bytes and durations.
// A map that writes its own JSON may have other members.
func (in *Context) addMembers(tree *C.tree, r reflect.Value) {
	if _, writesJSON := r.Interface().(json.Marshaler); writesJSON || tree.text.size == 0 {
		return
	}
	in.maps++
	defer func() { in.maps-- }()
	keys := r.MapKeys()
	members := in.trees(len(keys), func(i int) C.tree {
		member := in.parameter(r.MapIndex(keys[i]).Interface())
		member.name = in.copy(keys[i].String())
		return member
	})
	tree.count, tree.items = 1, in.trees(1, func(int) C.tree {
		return C.tree{kind: C.INBOXD_OWN_OBJECT, items: members, count: C.uint32_t(len(keys))}
	})
}

// value is for a body or a result, where a struct can only mean JSON.
func (in *Context) value(x any) C.tree {
	in.bodies++
	defer func() { in.bodies-- }()
	return in.convert(x, in.value)
}

// The text of the error may quote the message, so it is stored and not logged.
func (in *Context) valueOf(x driver.Valuer, inner func(any) C.tree) C.tree {
	value, err := x.Value()
	if err == nil && reflect.TypeOf(value) != reflect.TypeOf(x) {
		return inner(value)
	}
	if in.maps != 0 { // It fails the message only if a composite type needs it.
		return C.tree{kind: C.INBOXD_IS_INVALID}
	}
	if err != nil {
		in.attach("error", err.Error())
	}
	in.misuse("the method Value of %T has returned an error, or its own type", x)
	return C.tree{}
}

// convert calls inner for what x points to or contains.
func (in *Context) convert(x any, inner func(any) C.tree) C.tree {
	switch x := x.(type) {
	case Node:
		return *x.tree
	case []byte:
		return in.plain(C.INBOXD_IS_BYTES, string(x))
	case json.Number:
		return in.plain(C.INBOXD_IS_NUMBER, string(x))
	case json.RawMessage:
		if json.Valid(x) && utf8.Valid(x) {
			return in.plain(C.INBOXD_OWN_JSON, string(x))
		}
	case time.Time:
		if _, offset := x.Zone(); offset%60 != 0 { // RFC 3339 would drop these seconds.
			return in.plain(C.INBOXD_OWN_TEXT, x.Format(time.RFC3339Nano+":00"))
		}
		return in.plain(C.INBOXD_OWN_TEXT, x.Format(time.RFC3339Nano))
	case time.Duration:
		return in.plain(C.INBOXD_OWN_DURATION, strconv.FormatInt(int64(x), 10))
	case JSON: // encoding/json writes this escape only for bytes that are not UTF-8.
		text, err := json.Marshal(x.Value)
		if err != nil || strings.Contains(strings.ReplaceAll(string(text), `\\`, ""), `\ufffd`) {
			in.misuse("writing JSON: it cannot hold this %T", x.Value)
		}
		return in.plain(C.INBOXD_OWN_JSON, string(text))
	}
	switch r := reflect.ValueOf(x); {
	case x == nil || r.Kind() == reflect.Pointer && r.IsNil():
		return C.tree{}
	case r.Kind() == reflect.String:
		return in.plain(C.INBOXD_OWN_TEXT, r.String())
	case r.Kind() == reflect.Bool:
		return in.plain(C.INBOXD_IS_BOOL, strconv.FormatBool(r.Bool()))
	case r.CanInt():
		return in.plain(C.INBOXD_IS_NUMBER, strconv.FormatInt(r.Int(), 10))
	case r.CanUint():
		return in.plain(C.INBOXD_IS_NUMBER, strconv.FormatUint(r.Uint(), 10))
	case r.CanFloat():
		return in.plain(C.INBOXD_IS_NUMBER, strconv.FormatFloat(r.Float(), 'f', -1, r.Type().Bits()))
	case r.Kind() == reflect.Pointer && !needsPointer(r):
		return inner(r.Elem().Interface())
	}
	return in.composite(x, inner)
}

// needsPointer returns whether only a pointer has the methods that write the value, as for big.Int.
func needsPointer(pointer reflect.Value) bool {
	switch pointer.Elem().Interface().(type) {
	case driver.Valuer, encoding.TextMarshaler, json.Marshaler:
		return false
	}
	return pointer.NumMethod() != pointer.Type().Elem().NumMethod()
}

func (in *Context) composite(x any, inner func(any) C.tree) C.tree {
	switch x := x.(type) {
	case driver.Valuer:
		return in.valueOf(x, inner)
	case encoding.TextMarshaler:
		if text, err := x.MarshalText(); err == nil {
			return in.value(string(text))
		}
	case json.Marshaler: // A string reaches a column without its quotes.
		var plain string
		if text, err := x.MarshalJSON(); in.bodies == 0 && err == nil && json.Unmarshal(text, &plain) == nil &&
			bytes.HasPrefix(text, []byte(`"`)) {
			return in.value(plain)
		}
		return in.value(JSON{x})
	}
	switch r := reflect.ValueOf(x); {
	case r.Kind() == reflect.Pointer:
		return inner(r.Elem().Interface())
	case r.Kind() == reflect.Map:
		return in.value(JSON{x})
	case r.Kind() == reflect.Slice || r.Kind() == reflect.Array:
		if r.Type().Elem().Kind() == reflect.Uint8 {
			content := make([]byte, r.Len())
			for i := range content {
				content[i] = byte(r.Index(i).Uint())
			}
			return in.value(content)
		}
		items := in.trees(r.Len(), func(i int) C.tree { return inner(r.Index(i).Interface()) })
		return C.tree{kind: C.INBOXD_OWN_ARRAY, items: items, count: C.uint32_t(r.Len())}
	}
	if in.maps != 0 || in.bodies != 0 && reflect.TypeOf(x).Kind() == reflect.Struct {
		return in.value(JSON{x})
	}
	in.misuse("a value of the type %T cannot be sent; for JSON, wrap it in inboxd.JSON{Value: ...}", x)
	return C.tree{}
}

func (in *Context) trees(n int, item func(int) C.tree) *C.tree {
	first := (*C.tree)(C.call_alloc(in.host, in.call, C.size_t(n+1)*C.sizeof_tree))
	for i, all := 0, unsafe.Slice(first, n); i < n; i++ {
		all[i] = item(i)
	}
	return first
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
	empty      *C.tree // A failed statement has left this in place of its rows.
	isMisled   bool    // The plugin has read a value that a failure has left.
	savepoints int
	maps       int // So many are around the value that is being converted.
	bodies     int // So many calls of value are.
}

// Err returns an error if the message has failed.  Ask it before anything that a rollback cannot undo.
func (in *Context) Err() error {
	if C.call_is_failed(in.host, in.call) == 0 {
		in.failure, in.empty, in.isMisled = nil, nil, false
		return nil
	}
	return in.require(C.INBOXD_REJECT)
}

// Body returns the body as JSON.
func (in *Context) Body() Node {
	return Node{in, C.call_json_tree(in.host, in.call, C.value{}), ofJSON}
}

// Headers returns the headers as an object.
func (in *Context) Headers() Node { return Node{in, C.call_header_tree(in.host, in.call), ofJSON} }

// Parse reads any other JSON text.
func (in *Context) Parse(text string) Node {
	return Node{in, C.call_json_tree(in.host, in.call, in.copy(text)), ofJSON}
}

// Options returns the consumer's `options`.
func (in *Context) Options() Node { return Node{in, C.call_option_tree(in.host, in.call), ofOptions} }

// Get returns a value by its source: "message_id", "header:tenant", "body" and so on.
func (in *Context) Get(source string) (value string, isThere bool) {
	v := C.call_get(in.host, in.call, in.text(source))
	return string(view(v)), v.data != nil
}

// Key returns the message's key as the log shows it, or "".
func (in *Context) Key() string { return string(view(C.call_key(in.host, in.call))) }

// Attempt returns the number of this attempt, from 1.
func (in *Context) Attempt() int { return int(C.call_attempt(in.host, in.call)) + 1 }

// TimeLeft returns the time until the end of `handler_timeout`.
func (in *Context) TimeLeft() time.Duration {
	return time.Duration(C.call_time_left(in.host, in.call)) * time.Millisecond
}

// Exec runs a statement with values for $1, $2 and so on.  It returns the number of affected rows.
func (in *Context) Exec(sql string, values ...any) (int64, error) {
	r, err := in.send(C.INBOXD_EXEC, sql, values)
	return int64(r.integer), err
}

// Queue does not wait, which is much faster.  An error of the server fails the message later.
func (in *Context) Queue(sql string, values ...any) error {
	_, err := in.send(C.INBOXD_QUEUE, sql, values)
	return err
}

// Query returns an array of rows.
func (in *Context) Query(sql string, values ...any) (Node, error) {
	r, err := in.send(C.INBOXD_QUERY, sql, values)
	return Node{in, r.node, ofRow}, err
}

// QueryRow returns the only row, or a null if there is none.  Several rows fail the message.
func (in *Context) QueryRow(sql string, values ...any) (Node, error) {
	r, err := in.send(C.INBOXD_QUERY_ROW, sql, values)
	return Node{in, r.node, ofRow}, err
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

// Publish sends a message after the commit.  A struct, map or slice is sent as JSON, with that content type.
func (in *Context) Publish(exchange, routingKey string, body any) error {
	return in.PublishWith(exchange, routingKey, body, nil)
}

// PublishWith takes properties such as {"type": "paid", "headers": {"shop": 1}, "delay": time.Hour}, too.
func (in *Context) PublishWith(exchange, routingKey string, body any, properties map[string]any) error {
	var more *C.tree
	if delay, isDuration := properties["delay"].(time.Duration); isDuration {
		given := properties
		properties = map[string]any{}
		for name, value := range given {
			properties[name] = value
		}
		properties["delay"] = fmt.Sprintf("%dms", delay.Milliseconds())
	}
	if properties != nil {
		more = in.trees(1, func(int) C.tree { return in.value(properties) })
	}
	content := in.value(body)
	return in.require(C.call_publish_value(in.host, in.call, in.text(exchange), in.text(routingKey), &content, more))
}

// SetResult stores a value with the message's key.  Handle gets that of Perform from Result.
func (in *Context) SetResult(value any) error {
	tree := in.value(value)
	return in.require(C.call_set_result_value(in.host, in.call, &tree))
}

// Result returns what SetResult has got, also in an earlier attempt.
func (in *Context) Result() string { return string(view(C.call_result(in.host, in.call))) }

// Duplicate says with `dedup: own_key` that the message's row is there already, with the same content.
func (in *Context) Duplicate() error { return in.require(C.call_duplicate(in.host, in.call)) }

// OmitPerform says in Check that with these options there is no outside call, so only Handle runs.
func (in *Context) OmitPerform() { C.call_omit_entry(in.host, in.call, in.text("perform")) }

// Background makes the outside call of Perform or Reconcile, as their last step.  With `concurrency`,
// work runs in a goroutine, so it must not use the Context or any node.  It returns the result, which may
// be nil, or the outcome.
func (in *Context) Background(work func() (any, error)) error {
	if err := in.Err(); err != nil {
		return err
	}
	end := make(chan func() (any, error), 1)
	handle, host := cgo.NewHandle(end), in.host
	ticket := C.call_defer(host, in.call, C.uintptr_t(handle))
	if ticket == nil {
		handle.Delete()
		return in.finish(work())
	}
	go func() {
		defer C.call_complete(host, ticket)
		defer func() {
			if cause := recover(); cause != nil {
				end <- func() (any, error) { panic(cause) }
			}
		}()
		result, err := work()
		end <- func() (any, error) { return result, err }
	}()
	return nil
}

func collect(in *Context) error {
	handle := cgo.Handle(C.call_deferred(in.host, in.call))
	defer handle.Delete()
	return in.finish((<-handle.Value().(chan func() (any, error)))())
}

func (in *Context) finish(result any, err error) error {
	if err != nil || result == nil {
		return err
	}
	return in.SetResult(result)
}

// Each consumer or route has options of its own.
var states = map[*C.tree]any{}

// SetState keeps a value from Open to Close, for this consumer or route.
func (in *Context) SetState(value any) { states[in.Options().tree] = value }

// State returns that value.
func (in *Context) State() any { return states[in.Options().tree] }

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

func (in *Context) send(how C.int32_t, sql string, values []any) (r C.reading, err error) {
	trees := in.trees(len(values), func(i int) C.tree { return in.parameter(values[i]) })
	err = in.require(C.call_execute(in.host, in.call, in.text(sql), C.uint32_t(len(values)), trees, how, &r))
	if err != nil {
		in.empty = r.node
	}
	return r, err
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
	return C.call_retry(in.host, in.call, in.text(reason), 0)
}

// After the plugin has read an empty value, its own reasons rest on that.  A deadlock must not become
// "no such account".
func (in *Context) end(err error, isPerform bool) C.int32_t {
	var own *outcome
	var failed *Failed
	switch {
	case errors.As(err, &failed):
		return failed.result
	case in.Err() != nil && (in.isMisled && !isPerform || !errors.As(err, &own)):
		return in.failure.result
	case err == nil:
		return C.INBOXD_DONE
	case errors.Is(err, ErrAgain):
		return C.call_again(in.host, in.call)
	case errors.Is(err, ErrMismatch):
		return C.call_mismatch(in.host, in.call)
	case !errors.As(err, &own):
		return in.fail("the plugin returned an error", err, isPerform)
	}
	kind, reason, ms := own.kind, in.copy(own.Error()).data, C.uint64_t(0)
	if kind == nil { // The text around the variable may quote the message.
		in.attach("error", err.Error())
		kind = own
	}
	if own == ErrWait {
		reason = nil
	}
	if own.delay > 0 {
		ms = C.uint64_t(own.delay.Milliseconds())
	}
	switch kind {
	case ErrReject:
		return C.call_reject(in.host, in.call, reason)
	case ErrRetry:
		return C.call_retry(in.host, in.call, reason, ms)
	case ErrWait:
		return C.call_wait(in.host, in.call, reason)
	case ErrHoldBack:
		return C.call_hold_back(in.host, in.call, reason, ms)
	}
	return C.call_unknown(in.host, in.call, reason)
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

// A Route has the callbacks for one route of the configuration.  It needs Handle or Perform.
type Route struct {
	Handle, Perform, Reconcile, AfterCommit func(*Context) error
}

// Plugin needs only Handle or Routes.  inboxd/plugin.h describes the callbacks.
type Plugin struct {
	Version    string
	Options    []Option
	Statements []string          // Each start, check and reload prepares them.
	Counters   map[string]string // It maps each name to its help.
	Publishes  bool              // The check then requires `outbox: true`.
	Concurrent bool              // It allows the option `concurrency`, for a Perform that uses Background.

	Check, Open, Handle, Perform, Reconcile, AfterCommit, Close func(*Context) error

	// Messages that only queue plain INSERTs share a transaction: see INBOXD_JOIN_INSERTS in inboxd/handler.h.
	JoinInserts bool

	// A name may also be that of a consumer without routes, or CONSUMER/ROUTE.  Other routes use the callbacks
	// above, or are refused.
	Routes map[string]Route
}

var registered Plugin

// Register must be called by a function init.
func Register(p Plugin) { registered = p }

// routes has the callbacks for each entry of the table of routes.
var routes [][8]func(*Context) error

// addRoute returns a bit for each of its callbacks.
func addRoute(r Route) (offered C.uint64_t) {
	p := &registered
	all := [...]func(*Context) error{r.Handle, r.Perform, r.Reconcile, r.AfterCommit, nil, p.Check, p.Open, closeState}
	if p.Concurrent {
		all[C.COLLECT] = collect
	}
	routes = append(routes, all)
	for i, callback := range all {
		offered |= C.uint64_t(flag(callback != nil, 1<<i))
	}
	return offered
}

func (in *Context) run(which C.int) error {
	index := C.uint32_t(0)
	if len(routes) > 1 {
		index = C.call_route(in.host, in.call)
	}
	if routes[index][which] == nil {
		return nil
	}
	return routes[index][which](in)
}

func closeState(in *Context) error {
	defer delete(states, in.Options().tree)
	if registered.Close == nil {
		return nil
	}
	return registered.Close(in)
}

//export inboxdRun
func inboxdRun(functions unsafe.Pointer, handle *C.call, which C.int) (result C.int32_t) {
	in, isPerform := &Context{host: (*C.host)(functions), call: handle}, which == C.PERFORM || which == C.COLLECT
	defer func() {
		cause := recover()
		if cause != nil && in.Err() != nil { // The zero values after a failure have caused it.
			result = in.failure.result
		} else if cause != nil {
			in.attach("backtrace", backtrace())
			result = in.fail("panic", cause, isPerform)
		}
	}()
	return in.end(in.run(which), isPerform)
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
	h.version, h.flags = textOrNil(p.Version), C.uint64_t(flag(p.Publishes, C.INBOXD_PUBLISHES)|
		flag(p.JoinInserts, C.INBOXD_JOIN_INSERTS)|flag(len(p.Routes) != 0, C.INBOXD_HAS_ROUTES))
	h.options, h.statements, h.counters = &options[0], &statements[0], &counters[:1][0]
	entries := table[C.struct_inboxd_route_entry](len(p.Routes))
	routes, h.routes = nil, &entries[0]
	for name, route := range p.Routes {
		entry := &entries[len(routes)]
		entry.name, entry.callbacks = C.CString(name), addRoute(route)
		offered |= C.unsigned(entry.callbacks) | C.INBOXD_HAS_HANDLE
	}
	entries[len(p.Routes)].callbacks = addRoute(Route{p.Handle, p.Perform, p.Reconcile, p.AfterCommit})
	offered |= C.unsigned(entries[len(p.Routes)].callbacks)
	return offered
}
