#!/usr/bin/env node
// SPDX-License-Identifier: MIT
// Node's pg: parameters by the extended protocol, BEGIN and COMMIT by the simple one.
'use strict';

const fs = require('node:fs');
const { Readable } = require('node:stream');
const { pipeline } = require('node:stream/promises');
const { Client, Pool } = require('pg');
const { from: copyFrom } = require('pg-copy-streams');

const { id, do: what } = JSON.parse(fs.readFileSync(0));

const insertOrder = (db, total) => db.query('INSERT INTO orders VALUES ($1, $2)', [id, total]);
const insertLine = (db, item) => db.query('INSERT INTO lines VALUES ($1, $2)', [id, item]);
const note = (db, text) => db.query('INSERT INTO notes VALUES ($1, $2)', [id, text]);

async function transaction(db, begin, body) {
	await db.query(begin);
	try {
		await body();
		await db.query('COMMIT');
	} catch (error) {
		await db.query('ROLLBACK');
		throw error;
	}
}

function order(db, total, item, begin = 'BEGIN') {
	return transaction(db, begin, async () => {
		await insertOrder(db, total);
		await insertLine(db, item);
	});
}

const cases = {
	ok: (db) => order(db, 1, 'a'),

	async crash(db) {
		await order(db, 1, 'a');
		process.exit(1);
	},

	async redo(db) {
		try {
			await transaction(db, 'BEGIN', async () => {
				await insertOrder(db, 1);
				await insertOrder(db, 1);
			});
		} catch {
			await order(db, 2, 'b');
		}
	},

	async caught(db) {
		await insertOrder(db, 1);
		await insertOrder(db, 1).catch((error) => note(db, error.code));
		await insertLine(db, 'a');
	},

	copy: (db) => pipeline(Readable.from([`${id}\tx\n`.repeat(3)]), db.query(copyFrom('COPY lines FROM STDIN'))),

	async prepared(db) {
		for (const item of 'ab')
			await db.query({ name: 'line', text: 'INSERT INTO lines VALUES ($1, $2)', values: [id, item] });
	},

	async own(db) {
		await order(db, 1, 'a');
		const { rows } = await db.query('SELECT count(*) FROM orders WHERE id = $1', [id]);
		await note(db, rows[0].count);
	},

	second: (db) => transaction(db, 'BEGIN', async () => {
		await insertOrder(db, 1);
		const other = new Client();
		await other.connect();
		await insertLine(other, 'a');
		await other.end();
	}),

	async pool() {
		const pool = new Pool({ max: 4 });
		await Promise.all([...'123'].map(async (item) => {
			const db = await pool.connect();
			await transaction(db, 'BEGIN', async () => {
				await insertLine(db, item);
				await db.query('UPDATE lines SET item = item WHERE id = $1 AND item = $2', [id, item]);
			});
			db.release();
		}));
		await pool.end();
	},

	async lock(db) {
		await db.query('SELECT pg_advisory_lock(42)');
		await insertLine(db, 'a');
		await db.query('SELECT pg_advisory_unlock(42)');
	},

	async settings(db) {
		await db.query("INSERT INTO notes VALUES ($1, current_setting('TimeZone'))", [id]);
		await note(db, 'é');
	},

	async vacuum(db) {
		try {
			await db.query('VACUUM orders');
			await note(db, 'done');
		} catch (error) {
			await note(db, error.code);
		}
	},

	async deferred(db) {
		try {
			await transaction(db, 'BEGIN', () => db.query("INSERT INTO kids VALUES ($1, 'nobody')", [id]));
		} catch (error) {
			await note(db, error.code);
		}
	},

	async serializable(db) {
		try {
			await order(db, 1, 'a', 'BEGIN ISOLATION LEVEL SERIALIZABLE');
		} catch (error) {
			await note(db, error.code);
		}
	},

	async readonly(db) {
		try {
			await order(db, 1, 'a', 'BEGIN READ ONLY');
		} catch (error) {
			await note(db, error.code);
			await order(db, 2, 'b');
		}
	},
};

async function main() {
	const db = new Client(what === 'settings' ? { options: '-c TimeZone=Asia/Tokyo' } : {});
	await db.connect();
	await cases[what](db);
	await db.end();
}

main();
