// SPDX-License-Identifier: MIT

// Stores generated values of Go's types through inboxd, and through two drivers.  See test_go_types.py.
package main

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/rand"
	"net"
	"reflect"
	"strings"
	"time"

	"example.invalid/plugin/inboxd"
	"github.com/jackc/pgx/v4"
	"github.com/lib/pq"
)

type (
	cents   int64
	card    string
	answer  bool
	percent float64
	words   []string
	labels  map[string]string
	counter int // Only its pointer is a Valuer.
	broken  []int64
	level   int // Drivers ignore its methods.
	name    string
	blob    []byte
)

func (c cents) Value() (driver.Value, error) { return fmt.Sprintf("%d.%02d", c/100, c%100), nil }
func (c card) Value() (driver.Value, error)  { return "****" + string(c[len(c)-4:]), nil }
func (a answer) Value() (driver.Value, error) {
	return map[answer]string{true: "Y", false: "N"}[a], nil
}
func (p percent) Value() (driver.Value, error) { return float64(p) / 100, nil }
func (w words) Value() (driver.Value, error)   { return strings.Join(w, " "), nil }
func (l labels) Value() (driver.Value, error)  { return json.Marshal(map[string]int{"n": len(l)}) }
func (broken) Value() (driver.Value, error)    { return nil, errors.New("no value") }
func (level) MarshalText() ([]byte, error)     { return []byte("high"), nil }
func (*level) UnmarshalText([]byte) error      { return nil }

func (c *counter) Value() (driver.Value, error) {
	if c == nil {
		return int64(-1), nil
	}
	return int64(*c) + 1, nil
}

type sample struct {
	column string
	value  any
}

func pointerTo(value any) any {
	p := reflect.New(reflect.TypeOf(value))
	p.Elem().Set(reflect.ValueOf(value))
	return p.Interface()
}

func zero(of reflect.Type) any { return reflect.Zero(of).Interface() }

func sliceOf(values ...any) any {
	all := reflect.Zero(reflect.SliceOf(reflect.TypeOf(values[0])))
	for _, value := range values {
		all = reflect.Append(all, reflect.ValueOf(value))
	}
	return all.Interface()
}

func samples(seed int64) (all []sample) {
	r := rand.New(rand.NewSource(seed))
	text := func() (s string) {
		pieces := []string{"a", " ", "ä", `\`, `"`, "{", ",", "NULL", "<", "\n"}
		for n := r.Intn(5); n > 0; n-- {
			s += pieces[r.Intn(len(pieces))]
		}
		return s
	}
	moment := func(offset int) time.Time {
		return time.UnixMicro(r.Int63n(4e15)).In(time.FixedZone("", offset))
	}
	elements := []sample{
		{"numeric", cents(1230)}, {"numeric", cents(r.Int63())}, {"text", card(fmt.Sprint(1e15 + r.Int63n(1e15)))},
		{"text", answer(r.Intn(2) == 0)}, {"float8", percent(r.Float64())}, {"bigint", counter(r.Int31())},
		{"bigint", level(r.Int31())}, {"text", name(text())}, {"text", text()}, {"boolean", r.Intn(2) == 0},
		{"bigint", -r.Int63()}, {"smallint", int8(r.Int())}, {"bigint", r.Uint32()}, {"real", r.Float32()},
		{"float8", r.NormFloat64()}, {"float8", math.Inf(-1)}, {"bytea", []byte(text() + "\x00")},
		{"timestamptz", moment(19800)}, {"timestamptz", moment(1172)}, {"timestamp", moment(0)},
		{"date", moment(43200)}, {"text", sql.NullString{String: text(), Valid: true}}, {"bigint", sql.NullInt64{}},
	}
	others := []sample{
		{"text", words{text(), text()}}, {"text", words(nil)}, {"jsonb", labels{"a": text()}}, {"jsonb", labels(nil)},
		{"bigint[]", broken{1}}, {"bytea", []byte(nil)}, {"bytea", []byte{}}, {"bytea", blob(text())},
		{"bytea", blob(nil)}, {"jsonb", map[string]any{text(): []any{r.Int31(), nil, cents(5)}}},
		{"jsonb", map[string]any(nil)}, {"jsonb", map[string]any{}}, {"jsonb", []string{text()}},
		{"json", json.RawMessage(`{"a": "<"}`)}, {"jsonb", json.RawMessage(nil)}, {"inet", net.IPv4(192, 0, 2, 1).To4()},
		{"inet", net.IP(nil)}, {"bytea[]", [][]byte{nil, {}}}, {"interval", -time.Duration(r.Int63n(1e12)) * 1000},
		{"minutes", 90 * time.Minute}, {"days", 72 * time.Hour},
	}
	for _, s := range append(others, elements...) {
		p := pointerTo(s.value)
		all = append(all, s, sample{s.column, p}, sample{s.column, pointerTo(p)}, sample{s.column, zero(reflect.TypeOf(p))})
	}
	for _, s := range elements {
		p, list := pointerTo(s.value), sliceOf(s.value, s.value)
		for _, value := range []any{list, pointerTo(list), sliceOf(list, list), sliceOf(p, zero(reflect.TypeOf(p))),
			[]any{s.value, nil, p}, zero(reflect.TypeOf(list)), reflect.ValueOf(list).Slice(0, 0).Interface()} {
			all = append(all, sample{s.column + "[]", value})
		}
	}
	return append(all, sample{"text", nil})
}

func insert(cast string) string { return "INSERT INTO stored VALUES ($1, $2, $3::" + cast + "::text)" }

// The drivers know no domains, so they get the base type.
var bases = map[string]string{"minutes": "interval::", "days": "interval::"}

// A driver that refuses a value stores no row.
func storeByDrivers(conninfo string, all []sample) error {
	ctx := context.Background()
	native, err := pgx.Connect(ctx, conninfo)
	if err != nil {
		return err
	}
	defer native.Close(ctx)
	standard, err := sql.Open("postgres", conninfo)
	if err != nil {
		return err
	}
	defer standard.Close()
	for n, s := range all {
		statement, plain := insert(bases[s.column]+s.column), s.value
		described, _ := json.Marshal(s.value)
		label := fmt.Sprintf("%T %s as %s", s.value, described, s.column)
		if _, err := standard.Exec(insert("text"), n, "label", label); err != nil {
			return err
		}
		if _, isValuer := plain.(driver.Valuer); strings.HasSuffix(s.column, "[]") && !isValuer {
			plain = nil
			if r := reflect.Indirect(reflect.ValueOf(s.value)); r.IsValid() {
				plain = pq.Array(r.Interface())
			}
		}
		standard.Exec(statement, n, "database/sql", plain)
		func() {
			defer func() { recover() }() // pgx panics for some nested pointers.
			native.Exec(ctx, statement, n, "pgx", s.value)
		}()
	}
	return nil
}

func handle(in *inboxd.Context) error {
	body := in.Body()
	all := samples(body.Member("seed").Int())
	if body.Has("conninfo") {
		return storeByDrivers(body.Member("conninfo").Text(), all)
	}
	if body.Has("map") {
		job := map[string]any{"raw": []byte{0, 255}, "took": 2 * time.Second, "price": cents(1230), "doc": cents(5),
			"race": map[string][]time.Duration{"laps": {time.Minute}}, "plain": struct{ A int }{1}}
		lenient := map[string]any{"a": broken{1}, "b": []byte{0, 255}}
		return in.Queue("INSERT INTO jobs VALUES ($1, $2, $3)", job, []any{job}, lenient)
	}
	n := body.Member("n").Int()
	return in.Queue(insert(all[n].column), n, "inboxd", all[n].value)
}

func init() { inboxd.Register(inboxd.Plugin{Handle: handle}) }

func main() {}
