#!/usr/bin/env node
// SPDX-License-Identifier: MIT
// Node's postgres (postgres.js): statements are sent before those ahead of them are answered, and all connections of a
// pool give their prepared statements the same names.
'use strict';

const fs = require('node:fs');
const { Readable } = require('node:stream');
const { pipeline } = require('node:stream/promises');
const postgres = require('postgres').default;

const { id, do: what } = JSON.parse(fs.readFileSync(0));

const insertOrder = (sql, total) => sql`INSERT INTO orders VALUES (${id}, ${total})`;
const insertLine = (sql, item) => sql`INSERT INTO lines VALUES (${id}, ${item})`;
const note = (sql, text) => sql`INSERT INTO notes VALUES (${id}, ${text})`;
const order = (sql, total, item, mode = '') =>
	sql.begin(mode, (sql) => [insertOrder(sql, total), insertLine(sql, item)]);

const cases = {
	ok: (sql) => order(sql, 1, 'a'),

	async crash(sql) {
		await order(sql, 1, 'a');
		process.exit(1);
	},

	async redo(sql) {
		try {
			await sql.begin((sql) => [insertOrder(sql, 1), insertOrder(sql, 1), insertLine(sql, 'a')]);
		} catch {
			await order(sql, 2, 'b');
		}
	},

	async caught(sql) {
		const all = await Promise.allSettled([insertOrder(sql, 1), insertOrder(sql, 1), insertLine(sql, 'a')]);
		await note(sql, all[1].reason.code);
	},

	copy: async (sql) => pipeline(Readable.from([`${id}\tx\n`.repeat(3)]), await sql`COPY lines FROM STDIN`.writable()),

	prepared: (sql) => Promise.all([...'ab'].map((item) => insertLine(sql, item))),

	async own(sql) {
		await order(sql, 1, 'a');
		const [{ count }] = await sql`SELECT count(*) FROM orders WHERE id = ${id}`;
		await note(sql, count);
	},

	second: (sql) => sql.begin(async (sql) => {
		await insertOrder(sql, 1);
		const other = postgres();
		await insertLine(other, 'a');
		await other.end();
	}),

	async pool() {
		const sql = postgres({ max: 4 });
		await Promise.all([...'123'].map((item) => sql.begin((sql) => [
			insertLine(sql, item),
			sql`UPDATE lines SET item = item WHERE id = ${id} AND item = ${item}`,
		])));
		await sql.end();
	},

	async lock(sql) {
		await sql`SELECT pg_advisory_lock(42)`;
		await insertLine(sql, 'a');
		await sql`SELECT pg_advisory_unlock(42)`;
	},

	async settings(sql) {
		await sql`INSERT INTO notes VALUES (${id}, current_setting('TimeZone'))`;
		await note(sql, 'é');
	},

	async vacuum(sql) {
		try {
			await sql`VACUUM orders`;
			await note(sql, 'done');
		} catch (error) {
			await note(sql, error.code);
		}
	},

	async deferred(sql) {
		try {
			await sql.begin((sql) => sql`INSERT INTO kids VALUES (${id}, 'nobody')`);
		} catch (error) {
			await note(sql, error.code);
		}
	},

	async serializable(sql) {
		try {
			await order(sql, 1, 'a', 'ISOLATION LEVEL SERIALIZABLE');
		} catch (error) {
			await note(sql, error.code);
		}
	},

	async readonly(sql) {
		try {
			await order(sql, 1, 'a', 'READ ONLY');
		} catch (error) {
			await note(sql, error.code);
			await order(sql, 2, 'b');
		}
	},
};

async function main() {
	const sql = postgres({ max: 1, ...(what === 'settings' && { connection: { TimeZone: 'Asia/Tokyo' } }) });
	await cases[what](sql);
	await sql.end();
}

main();
