// SPDX-License-Identifier: MIT

// Does what probe.c does.
package main

import (
	"fmt"
	"math"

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
		Options: []inboxd.Option{
			{Name: "limit", Type: inboxd.NumberOption, Default: "7", Max: 100, Help: "a number"},
			{Name: "token", Type: inboxd.SecretOption, Help: "a secret"}},
		Statements: []string{insert},
		Counters:   map[string]string{"things": "Counts things."},
		Publishes:  true,
	})
}

func main() {}
