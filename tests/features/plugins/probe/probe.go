// SPDX-License-Identifier: MIT

// Does what probe.c does.
package main

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"math"
	"math/big"
	"net"
	"time"

	"example.invalid/plugin/inboxd"
)

const insert = "INSERT INTO seen VALUES ($1)"

var nowhere *int

func types(in *inboxd.Context, v inboxd.Node) []any {
	row, _ := in.QueryRow("SELECT $1::text t, $2::bigint i, $3::float8 d, $4::boolean b, $5::text n, "+
		"$6::bytea y, $7::bytea e, $8::jsonb::text j",
		"ä'\"", int64(math.MinInt64), 0.1, true, nil, []byte{0, 1, 255}, []byte{}, v)
	return []any{row.Member("t").Text(), row.Member("i").Int(), row.Member("d").Float(), row.Member("b").Bool(),
		row.Has("n"), len(row.Member("y").Bytes()), row.Has("e"), row.Member("j").Text()}
}

// It returns nil for other cases.
func converting(in *inboxd.Context, what string, v inboxd.Node) []any {
	query := func(sql string, values ...any) inboxd.Node {
		row, _ := in.QueryRow(sql, values...)
		return row
	}
	const columns = `SELECT ARRAY['a', 'b c'] AS tags, '{"n": [7]}'::jsonb AS doc`
	switch what {
	case "scaled":
		return []any{v.Scaled(2)}
	case "decimal":
		money := inboxd.Decimal(v.Int(), 2)
		return []any{money, query("SELECT $1::numeric::text AS t", money)}
	case "any":
		return []any{query("SELECT 1 = ANY ($1) AS a, 'x' = ANY ($2) AS b", v, []string{"y", "x"})}
	case "twice":
		return []any{map[string]int{"a": 3, "b": 2}}
	case "facts":
		return []any{in.Key(), in.Attempt(), in.TimeLeft() > 0, in.Headers(), in.State()}
	case "columns":
		return []any{query(columns).Member("tags").Item(1).Text(), query(columns).Member("doc").Member("n")}
	case "as_text":
		return []any{query(columns).Member("tags").Text(), in.Parse(query(columns).Member("doc").Text()),
			query("SELECT $1::jsonb AS j, $2::bytea AS y, jsonb_array_elements_text($3) AS e", "[1]", `\x41`, v)}
	case "usual":
		pause, name := 90*time.Second, sql.NullString{String: "Ann", Valid: true}
		return []any{query("SELECT $1::interval AS a, $2::bigint AS b, $3::text AS c, $4::text AS d, $5::inet AS e, "+
			"$6::jsonb AS f, $7::bytea[] AS g, $8::numeric AS h", pause, &pause, name, sql.NullString{},
			net.IPv4(192, 0, 2, 1), json.RawMessage(`{"a": 1}`), [][2]byte{{0, 255}}, big.NewInt(7))}
	case "struct":
		return []any{query("SELECT $1::jsonb", struct{ A int }{1})}
	case "not_utf8":
		return []any{"\xff"}
	}
	return nil
}

func reading(what string, v inboxd.Node) any {
	switch what {
	case "string":
		return v.Text() // at: string
	case "int":
		return v.Int()
	case "double":
		return v.Float()
	case "bool":
		return v.Bool()
	case "scalar":
		return v.Scalar()
	case "member":
		return v.Member("n")
	case "has":
		return v.Has("n")
	case "item":
		return v.Item(2)
	case "sum":
		sum := int64(0)
		for _, line := range v.Items() {
			sum += line.Member("n").Int()
		}
		return sum
	}
	return v
}

func answer(in *inboxd.Context, what string, v inboxd.Node) any {
	switch what {
	case "catch":
		isCaught, _ := in.Catching("23505", func() error { _, err := in.Exec(insert, v); return err })
		return isCaught
	case "catch_queued":
		isCaught, _ := in.Catching("23505", func() error { return in.Queue(insert, v) })
		return isCaught
	case "ignore":
		_, _ = in.Exec(insert, v)
	case "too_few":
		_ = in.Queue("SELECT $1::integer, $2::integer", 1)
	case "too_many":
		_, _ = in.Exec("SELECT $1::integer", 1, 2)
	case "column":
		row, _ := in.QueryRow("SELECT 1 AS a")
		return row.Has("b")
	case "row":
		row, _ := in.QueryRow("SELECT generate_series(1, $1) AS a", v)
		return row
	case "get":
		if value, isThere := in.Get(v.Text()); isThere {
			return value
		}
		return nil
	case "option":
		return in.Options().Member(v.Text())
	}
	return reading(what, v)
}

func handle(in *inboxd.Context) error {
	what, v := in.Body().Member("do").Text(), in.Body().Member("v")
	if what == "print" || what == "fault" {
		fmt.Println("first line\nsecond line")
	}
	if all := converting(in, what, v); all != nil {
		return in.SetResult(inboxd.JSON{Value: all})
	}
	switch what {
	case "types":
		return in.SetResult(inboxd.JSON{Value: types(in, v)})
	case "names":
		names := []string{}
		for _, member := range v.Members() {
			names = append(names, member.Name())
		}
		return in.SetResult(inboxd.JSON{Value: names})
	case "publish":
		return in.Publish("", "out", inboxd.JSON{Value: map[string]any{"v": v}})
	case "reject":
		return inboxd.Reject("no %d", 1)
	case "retry":
		return inboxd.Retry("not yet %d", 2)
	case "retry_in":
		return inboxd.RetryIn(time.Hour, "in an hour")
	case "wait":
		return inboxd.Wait("order %d", 17)
	case "hold_back":
		return inboxd.HoldBack(time.Hour, "busy")
	case "duplicate":
		return in.Duplicate()
	case "mismatch":
		return inboxd.ErrMismatch
	case "misled":
		if row, _ := in.QueryRow("SELECT 1 / 0"); row.Kind() == inboxd.Null {
			return inboxd.Reject("no such row")
		}
	case "count":
		in.Count(v.Text(), 2)
	case "throw":
		panic(v.Text()) // at: throw
	case "fault":
		*nowhere = 1 // at: fault
	}
	if what == "spin" {
		for nowhere == nil { // at: spin
		}
	}
	_ = in.SetResult(inboxd.JSON{Value: []any{answer(in, what, v)}})
	return nil
}

func init() {
	inboxd.Register(inboxd.Plugin{
		Version: "1.2",
		Handle:  handle,
		Open:    func(in *inboxd.Context) error { in.SetState(42); return nil },
		Options: []inboxd.Option{
			{Name: "limit", Type: inboxd.NumberOption, Default: "7", Max: 100, Help: "a number"},
			{Name: "token", Type: inboxd.SecretOption, Help: "a secret"}},
		Statements: []string{insert},
		Counters:   map[string]string{"things": "Counts things."},
		Publishes:  true,
	})
}

func main() {}
