// SPDX-License-Identifier: MIT

// Does what trip.c does.
package main

import "example.invalid/plugin/inboxd"

func native(as string, node inboxd.Node) any {
	switch {
	case node.Kind() == inboxd.Null:
		return nil
	case as == "int":
		return node.Int()
	case as == "double":
		return node.Float()
	case as == "bool":
		return node.Bool()
	case as == "bytes":
		return node.Bytes()
	}
	return node.Text()
}

func handle(in *inboxd.Context) error {
	if _, isRaw := in.Get("header:raw"); isRaw {
		id, _ := in.Get("message_id")
		body, _ := in.Get("body")
		return in.Queue("INSERT INTO raw VALUES ($1, $2)", id, body)
	}
	body := in.Body()
	way, insert, id := body.Member("way").Text(), body.Member("insert").Text(), body.Member("id").Int()
	switch way {
	case "queued":
		return in.Queue(insert, id, body.Member("v"))
	case "message":
		_, err := in.Exec(insert, id, body.Member("v"))
		return err
	}

	row, _ := in.QueryRow(body.Member("select").Text(), id)
	v := row.Member("v")
	switch way {
	case "row":
		return in.Publish("", "out", row)
	case "member":
		return in.Publish("", "out", inboxd.JSON{Value: map[string]any{"id": id, "v": v}})
	case "column", "jsonb":
		return in.Queue(insert, id, v)
	case "native":
		return in.Queue(insert, id, native(body.Member("as").Text(), v))
	}
	list := []any{}
	for _, item := range v.Items() {
		list = append(list, native(body.Member("as").Text(), item))
	}
	return in.Queue(insert, id, list)
}

func init() { inboxd.Register(inboxd.Plugin{Handle: handle, Publishes: true, JoinInserts: true}) }

func main() {}
