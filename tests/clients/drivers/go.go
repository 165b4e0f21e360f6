// SPDX-License-Identifier: MIT
// One program with two drivers: go-pgx.go and go-pq.go say how each of them does things.
package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"os"
	"sync"
)

var ctx = context.Background()
var message struct{ ID, Do string }

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func run(db execer, text string, parameters ...interface{}) error {
	return exec(db, text, append([]interface{}{message.ID}, parameters...)...)
}

func insertOrder(db execer, total int) error {
	return run(db, "INSERT INTO orders VALUES ($1, $2)", total)
}

func insertLine(db execer, item string) error {
	return run(db, "INSERT INTO lines VALUES ($1, $2)", item)
}

func note(db execer, what string) {
	must(run(db, "INSERT INTO notes VALUES ($1, $2)", what))
}

func order(db beginner, total int, item string, kind sql.TxOptions) error {
	return transaction(db, kind, func(t tx) error {
		if err := insertOrder(t, total); err != nil {
			return err
		}
		return insertLine(t, item)
	})
}

func ok(db connection) {
	must(order(db, 1, "a", sql.TxOptions{}))
}

func crash(db connection) {
	ok(db)
	os.Exit(1)
}

func redo(db connection) {
	err := transaction(db, sql.TxOptions{}, func(t tx) error {
		must(insertOrder(t, 1))
		return insertOrder(t, 1)
	})
	if err != nil {
		must(order(db, 2, "b", sql.TxOptions{}))
	}
}

func caught(db connection) {
	must(insertOrder(db, 1))
	if err := insertOrder(db, 1); err != nil {
		note(db, state(err))
	}
	must(insertLine(db, "a"))
}

func own(db connection) {
	ok(db)
	note(db, ask(db, "SELECT count(*)::text FROM orders WHERE id = $1", message.ID))
}

func second(db connection) {
	must(transaction(db, sql.TxOptions{}, func(t tx) error {
		must(insertOrder(t, 1))
		return insertLine(another(db), "a")
	}))
}

func pool(db connection) {
	var all sync.WaitGroup
	connections := several(db)
	for _, item := range []string{"1", "2", "3"} {
		all.Add(1)
		go func(item string) {
			defer all.Done()
			must(transaction(connections, sql.TxOptions{}, func(t tx) error {
				must(insertLine(t, item))
				return run(t, "UPDATE lines SET item = item WHERE id = $1 AND item = $2", item)
			}))
		}(item)
	}
	all.Wait()
}

func lock(db connection) {
	c := single(db)
	must(exec(c, "SELECT pg_advisory_lock(42)"))
	must(insertLine(c, "a"))
	must(exec(c, "SELECT pg_advisory_unlock(42)"))
}

func settings(db connection) {
	must(run(db, "INSERT INTO notes VALUES ($1, current_setting('TimeZone'))"))
	note(db, "é")
}

func vacuum(db connection) {
	if err := exec(db, "VACUUM orders"); err != nil {
		note(db, state(err))
	} else {
		note(db, "done")
	}
}

func deferred(db connection) {
	note(db, state(transaction(db, sql.TxOptions{}, func(t tx) error {
		return run(t, "INSERT INTO kids VALUES ($1, 'nobody')")
	})))
}

func serializable(db connection) {
	if err := order(db, 1, "a", sql.TxOptions{Isolation: sql.LevelSerializable}); err != nil {
		note(db, state(err))
	}
}

func readonly(db connection) {
	note(db, state(order(db, 1, "a", sql.TxOptions{ReadOnly: true})))
	must(order(db, 2, "b", sql.TxOptions{}))
}

func main() {
	cases := map[string]func(connection){"ok": ok, "crash": crash, "redo": redo, "caught": caught,
		"copy": copyRows, "prepared": prepared, "own": own, "second": second, "pool": pool, "lock": lock,
		"settings": settings, "vacuum": vacuum, "deferred": deferred, "serializable": serializable,
		"readonly": readonly}
	must(json.NewDecoder(os.Stdin).Decode(&message))
	conninfo := ""
	if message.Do == "settings" {
		conninfo = "timezone=Asia/Tokyo"
	}
	db := connect(conninfo)
	defer disconnect(db)
	cases[message.Do](db)
}
