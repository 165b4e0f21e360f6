#!/usr/bin/env node
// SPDX-License-Identifier: MIT
// Knex over Node's pg: transactions and a pool of its own.
'use strict';

const fs = require('node:fs');

const { id, do: what } = JSON.parse(fs.readFileSync(0));
const knex = require('knex')({
	client: 'pg',
	connection: what === 'settings' ? { options: '-c TimeZone=Asia/Tokyo' } : {},
	pool: { min: what === 'pool' ? 3 : 0, max: 5 },
});

const note = (text) => knex('notes').insert({ id, what: text });

function order(total, item, kind) {
	return knex.transaction(async (db) => {
		await db('orders').insert({ id, total });
		await db('lines').insert({ id, item });
	}, kind);
}

const cases = {
	ok: () => order(1, 'a'),

	async crash() {
		await order(1, 'a');
		process.exit(1);
	},

	async redo() {
		try {
			await knex.transaction(async (db) => {
				await db('orders').insert({ id, total: 1 });
				await db('orders').insert({ id, total: 1 });
			});
		} catch {
			await order(2, 'b');
		}
	},

	async caught() {
		await knex('orders').insert({ id, total: 1 });
		try {
			await knex('orders').insert({ id, total: 1 });
		} catch (error) {
			await note(error.code);
		}
		await knex('lines').insert({ id, item: 'a' });
	},

	// It has no COPY.
	copy: () => knex.batchInsert('lines', [...'xyz'].map((item) => ({ id, item })), 2),

	async prepared() {
		for (const item of 'ab')
			await knex('lines').insert({ id, item });
	},

	async own() {
		await order(1, 'a');
		const [{ count }] = await knex('orders').where({ id }).count();
		await note(count);
	},

	second: () => knex.transaction(async (db) => {
		await db('orders').insert({ id, total: 1 });
		await knex('lines').insert({ id, item: 'a' });
	}),

	pool: () => Promise.all([...'123'].map((item) => knex.transaction(async (db) => {
		await db('lines').insert({ id, item });
		await db('lines').where({ id, item }).update({ item });
	}))),

	async lock() {
		await knex.raw('SELECT pg_advisory_lock(42)');
		await knex('lines').insert({ id, item: 'a' });
		await knex.raw('SELECT pg_advisory_unlock(42)');
	},

	async settings() {
		await knex.raw("INSERT INTO notes VALUES (?, current_setting('TimeZone'))", [id]);
		await note('é');
	},

	async vacuum() {
		try {
			await knex.raw('VACUUM orders');
			await note('done');
		} catch (error) {
			await note(error.code);
		}
	},

	async deferred() {
		try {
			await knex.transaction((db) => db('kids').insert({ id, parent: 'nobody' }));
		} catch (error) {
			await note(error.code);
		}
	},

	async serializable() {
		try {
			await order(1, 'a', { isolationLevel: 'serializable' });
		} catch (error) {
			await note(error.code);
		}
	},

	async readonly() {
		try {
			await order(1, 'a', { readOnly: true });
		} catch (error) {
			await note(error.code);
			await order(2, 'b');
		}
	},
};

cases[what]().then(() => knex.destroy());
