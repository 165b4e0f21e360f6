// SPDX-License-Identifier: MIT
// pgx 4 by its own interface: prepared statements behind the scenes, batches, a pool.
package main

import (
	"context"
	"database/sql"
	"errors"

	"github.com/jackc/pgconn"
	"github.com/jackc/pgx/v4"
	"github.com/jackc/pgx/v4/pgxpool"
)

type connection = *pgx.Conn
type tx = pgx.Tx

type execer interface {
	Exec(context.Context, string, ...interface{}) (pgconn.CommandTag, error)
}

type beginner interface {
	BeginTxFunc(context.Context, pgx.TxOptions, func(pgx.Tx) error) error
}

func connect(conninfo string) connection {
	db, err := pgx.Connect(ctx, conninfo)
	must(err)
	return db
}

func disconnect(db connection) {
	must(db.Close(ctx))
}

func another(connection) execer {
	return connect("")
}

func several(connection) beginner {
	connections, err := pgxpool.Connect(ctx, "pool_min_conns=3 pool_max_conns=5")
	must(err)
	return connections
}

func single(db connection) execer {
	return db
}

func exec(db execer, text string, parameters ...interface{}) error {
	_, err := db.Exec(ctx, text, parameters...)
	return err
}

func ask(db connection, text string, parameters ...interface{}) (value string) {
	must(db.QueryRow(ctx, text, parameters...).Scan(&value))
	return value
}

func transaction(db beginner, kind sql.TxOptions, body func(tx) error) error {
	options := pgx.TxOptions{}
	if kind.Isolation == sql.LevelSerializable {
		options.IsoLevel = pgx.Serializable
	}
	if kind.ReadOnly {
		options.AccessMode = pgx.ReadOnly
	}
	return db.BeginTxFunc(ctx, options, body)
}

func state(err error) string {
	var e *pgconn.PgError
	if errors.As(err, &e) {
		return e.Code
	}
	return err.Error()
}

func copyRows(db connection) {
	rows := [][]interface{}{{message.ID, "x"}, {message.ID, "y"}, {message.ID, "z"}}
	_, err := db.CopyFrom(ctx, pgx.Identifier{"lines"}, []string{"id", "item"}, pgx.CopyFromRows(rows))
	must(err)
}

func prepared(db connection) {
	_, err := db.Prepare(ctx, "line", "INSERT INTO lines VALUES ($1, $2)")
	must(err)
	batch := &pgx.Batch{}
	batch.Queue("line", message.ID, "a")
	batch.Queue("line", message.ID, "b")
	must(db.SendBatch(ctx, batch).Close())
}
