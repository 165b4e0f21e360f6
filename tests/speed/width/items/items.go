// SPDX-License-Identifier: MIT

// Does what items.c does, and also reads the body with encoding/json.
package main

import (
	"encoding/json"

	"example.invalid/plugin/inboxd"
)

const sum = "INSERT INTO effect VALUES ('size', $1)"

func build(in *inboxd.Context, count int64) error {
	list := []any{}
	for n := int64(0); n < count; n++ {
		list = append(list, map[string]any{"id": n, "name": "a pen", "unit": "box"})
	}
	return in.SetResult(map[string]any{"order": map[string]any{"lines": list}})
}

func unmarshal(in *inboxd.Context) error {
	var body struct {
		Items []struct{ ID, Name, Unit string }
	}
	text, _ := in.Get("body")
	if err := json.Unmarshal([]byte(text), &body); err != nil {
		return err
	}
	size := 0
	for _, item := range body.Items {
		size += len(item.ID) + len(item.Name) + len(item.Unit)
	}
	return in.Queue(sum, size)
}

func handle(in *inboxd.Context) error {
	action, _ := in.Get("json:/do")
	if action == "unmarshal" {
		return unmarshal(in)
	}
	body := in.Body()
	count, items := body.Member("count").Int(), body.Member("items")
	switch action {
	case "build":
		return build(in, count)
	case "queue":
		for n := int64(0); n < count; n++ {
			_ = in.Queue("INSERT INTO effect VALUES ($1, $2)", "a", n)
		}
	case "query":
		items, _ = in.Query("SELECT n::text AS id, 'a pen' AS name, 'box' AS unit FROM generate_series(1, $1) n", count)
	}
	size := 0
	for _, item := range items.Items() {
		size += len(item.Member("id").Text()) + len(item.Member("name").Text()) + len(item.Member("unit").Text())
	}
	return in.Queue(sum, size)
}

func init() { inboxd.Register(inboxd.Plugin{Handle: handle}) }

func main() {}
