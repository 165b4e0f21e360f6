// SPDX-License-Identifier: MIT
// lib/pq below database/sql: the pool opens connections as it likes; the unnamed statement outlives a Sync.
package main

import (
	"context"
	"database/sql"

	"github.com/lib/pq"
)

type connection = *sql.DB
type beginner = *sql.DB
type tx = *sql.Tx

type execer interface {
	ExecContext(context.Context, string, ...interface{}) (sql.Result, error)
}

func connect(conninfo string) connection {
	db, err := sql.Open("postgres", "sslmode=disable "+conninfo)
	must(err)
	return db
}

func disconnect(db connection) {
	must(db.Close())
}

func another(db connection) execer {
	return db
}

func several(db connection) beginner {
	return db
}

func single(db connection) execer {
	c, err := db.Conn(ctx)
	must(err)
	return c
}

func exec(db execer, text string, parameters ...interface{}) error {
	_, err := db.ExecContext(ctx, text, parameters...)
	return err
}

func ask(db connection, text string, parameters ...interface{}) (value string) {
	must(db.QueryRow(text, parameters...).Scan(&value))
	return value
}

func transaction(db beginner, kind sql.TxOptions, body func(tx) error) error {
	t, err := db.BeginTx(ctx, &kind)
	if err != nil {
		return err
	}
	if err := body(t); err != nil {
		t.Rollback()
		return err
	}
	return t.Commit()
}

func state(err error) string {
	if e, ok := err.(*pq.Error); ok {
		return string(e.Code)
	}
	return err.Error()
}

func copyRows(db connection) {
	must(transaction(db, sql.TxOptions{}, func(t tx) error {
		rows, err := t.Prepare(pq.CopyIn("lines", "id", "item"))
		must(err)
		for _, item := range []string{"x", "y", "z"} {
			_, err = rows.Exec(message.ID, item)
			must(err)
		}
		_, err = rows.Exec()
		must(err)
		return rows.Close()
	}))
}

func prepared(db connection) {
	line, err := db.Prepare("INSERT INTO lines VALUES ($1, $2)")
	must(err)
	for _, item := range []string{"a", "b"} {
		_, err = line.Exec(message.ID, item)
		must(err)
	}
	must(line.Close())
}
