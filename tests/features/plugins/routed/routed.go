// SPDX-License-Identifier: MIT

// Does what routed.rs does.
package main

import (
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"example.invalid/plugin/inboxd"
)

const insert = "INSERT INTO booked VALUES ($1, $2)"

type order struct {
	ID    uint64  `json:"id"`
	Note  *string `json:"note"`
	Lines []line  `json:"lines"`
}

type line struct {
	Cents int32 `json:"cents"`
}

func typed(in *inboxd.Context) error {
	var o order
	var more []line
	if err := in.Body().Decode(&o); err != nil {
		return err
	}
	rows, _ := in.Query("SELECT 5 AS cents")
	if err := rows.Decode(&more); err != nil {
		return err
	}
	o.Lines = append(o.Lines, more...)
	return in.Publish("", "out", &o)
}

type money struct {
	Cents int64 `json:"cents"`
	Note  int   `json:"note"`
}

type kind struct{}

func (kind) MarshalJSON() ([]byte, error) { return []byte(`"express"`), nil }

// Go alone has the route "fields", with the rules of encoding/json for names.
func fields(in *inboxd.Context) error {
	var body struct {
		*money
		Note   *string `json:"note"`
		Lower  int     `json:"t"`
		Upper  int     `json:"T"`
		Quoted int     `json:"q,string"`
	}
	body.money = &money{}
	err := in.Body().Decode(&body)
	if err != nil && !errors.Is(err, inboxd.ErrReject) {
		panic(err)
	}
	return err
}

type wrapped struct{ cents, calls int }

func (w *wrapped) UnmarshalJSON(text []byte) error {
	w.calls++
	return json.Unmarshal(text, &w.cents)
}

// Go alone has the route "readers", with types that read themselves.
func readers(in *inboxd.Context) error {
	var body struct {
		ID    int
		Times []time.Time
		Sums  map[string]*wrapped
		Names map[int]string
		Patch wrapped `json:",omitempty"`
		Count int     `json:",omitempty,string"`
		Held  any
		Loose []any
		line  `json:"line,omitempty"`
	}
	body.Held = &line{}
	if err := in.Body().Decode(&body); err != nil {
		return err
	}
	return in.SetResult(fmt.Sprint(body.Patch.calls, body.Count, body.Loose))
}

// Go alone has the route "columns".  It reads a column into the type that the body names, and prints that.
func columns(in *inboxd.Context) error {
	var row struct {
		Time     *time.Time
		Span     *time.Duration
		Bytes    []byte
		Plain    *string
		Text     sql.NullString  `json:",omitempty"`
		Whole    sql.NullInt64   `json:",omitempty"`
		Real     sql.NullFloat64 `json:",omitempty"`
		Moment   sql.NullTime    `json:",omitempty"`
		Days     []time.Time
		Document *struct{ At time.Time }
	}
	var options struct{ Hold time.Duration }
	found, _ := in.QueryRow(in.Body().Member("sql").Text())
	if found.Decode(&row) != nil || in.Options().Decode(&options) != nil {
		return in.Err()
	}
	var none *line
	nulls, _ := in.QueryRow("SELECT num_nulls($1::jsonb, $2::jsonb, $3::jsonb)",
		inboxd.JSON{Value: none}, inboxd.JSON{}, json.RawMessage("null"))
	return in.PublishWith("", "out", []any{row, nulls.Item(0)}, map[string]any{"delay": options.Hold})
}

func plain(in *inboxd.Context) error {
	return in.Queue("INSERT INTO booked SELECT $1::text, length($1) WHERE $2::text IS NULL", kind{}, nil)
}

func usual(in *inboxd.Context) error {
	switch in.Body().Member("do").Text() {
	case "other":
		return errors.New("private")
	case "wrapped":
		cause := errors.New("inner")
		err := inboxd.Reject("outer: %w", cause)
		if errors.Is(err, cause) && errors.Is(err, inboxd.ErrReject) && !errors.Is(err, inboxd.ErrRetry) {
			return err
		}
		return nil
	}
	return fmt.Errorf("private: %w", inboxd.ErrReject)
}

func book(n int) func(*inboxd.Context) error {
	return func(in *inboxd.Context) error { return in.Queue(insert, in.Key(), n) }
}

func call(in *inboxd.Context) error { return in.Background(func() (any, error) { return 3, nil }) }

func record(in *inboxd.Context) error { return in.Queue(insert, in.Key(), in.Result()) }

func say(in *inboxd.Context) error {
	in.Logf(inboxd.Info, "said")
	return nil
}

func init() {
	hold := []inboxd.Option{{Name: "hold", Type: inboxd.DurationOption, Default: "90m"}}
	inboxd.Register(inboxd.Plugin{Open: say, Concurrent: true, Options: hold, Routes: map[string]inboxd.Route{
		"one":     {Handle: book(1)},
		"d/one":   {Handle: book(2)},
		"two":     {Handle: book(2), AfterCommit: say},
		"call":    {Handle: record, Perform: call},
		"typed":   {Handle: typed},
		"plain":   {Handle: plain},
		"fields":  {Handle: fields},
		"readers": {Handle: readers},
		"columns": {Handle: columns},
		"usual":   {Handle: usual},
	}})
}

func main() {}
