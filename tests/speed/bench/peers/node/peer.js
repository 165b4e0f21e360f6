// SPDX-License-Identifier: MIT
// peer.js pool|hot|one|batch|calls: a consumer written by hand on amqplib and pg, for `make bench`.
// pool is a transaction for each message, one the same in a single statement, batch takes up to a hundred.
// hot is like pool, and also adds to one of 100 balances.
// calls posts each message to BENCH_ENDPOINT, and records its key afterwards.
//
// As amqplib's documentation has it: manual acks with a prefetch, and a channel that fails is not used again.
// As that of pg has it: a pool, one client of it for all statements of a transaction, named statements,
// which are planned once for each connection.
'use strict';

const http = require('node:http');
const amqplib = require('amqplib');
const { Pool } = require('pg');

const POOL = 10;
const PREFETCH = 10 * POOL;
const BATCH = 100;
const CALLS = 500;

const claim = {
	name: 'claim',
	text: 'INSERT INTO bench_inbox (consumer, key) VALUES (1, $1) ON CONFLICT DO NOTHING',
};
const known = {
	name: 'known',
	text: 'SELECT FROM bench_inbox WHERE consumer = 1 AND key = $1',
};
const row = {
	name: 'row',
	text: 'INSERT INTO bench_row (id, account, amount, sent_us) VALUES ($1, $2, $3, $4)',
};
const balance = {
	name: 'balance',
	text: 'UPDATE bench_account SET balance = balance + $2::numeric WHERE id = $1::integer % 100',
};
const both = {
	name: 'both',
	text: `WITH fresh AS (
			INSERT INTO bench_inbox (consumer, key) VALUES (1, $1) ON CONFLICT DO NOTHING RETURNING key)
		INSERT INTO bench_row (id, account, amount, sent_us)
		SELECT $2, $3, $4::numeric, $5::bigint FROM fresh`,
};
// The rows of a batch that are new.  Their keys come sorted, so that two copies of the program never wait for
// each other in a circle.
const many = {
	name: 'many',
	text: `WITH fresh AS (
			INSERT INTO bench_inbox (consumer, key)
			SELECT 1, k FROM unnest($1::text[]) k ON CONFLICT DO NOTHING RETURNING key)
		INSERT INTO bench_row (id, account, amount, sent_us)
		SELECT r.id, r.account, r.amount, r.sent_us
		FROM unnest($1::text[], $2::text[], $3::text[], $4::numeric[], $5::bigint[])
			r (key, id, account, amount, sent_us)
		JOIN fresh USING (key)`,
};

const values_of = (body) => [body.id, body.account, body.amount, body.sent_us];

async function in_transaction(pool, message, is_hot = false) {
	const key = message.properties.messageId;
	const client = await pool.connect();
	try {
		await client.query('BEGIN');
		const claimed = await client.query({ ...claim, values: [key] });
		if (claimed.rowCount === 1) {
			const body = JSON.parse(message.content);
			await client.query({ ...row, values: values_of(body) });
			if (is_hot)
				await client.query({ ...balance, values: [body.account, body.amount] });
		}
		await client.query('COMMIT');
	} catch (error) {
		client.release(error);
		throw error;
	}
	client.release();
}

async function in_statement(pool, message) {
	const values = values_of(JSON.parse(message.content));
	await pool.query({ ...both, values: [message.properties.messageId, ...values] });
}

async function in_sets(pool, messages) {
	const bodies = new Map();
	for (const message of messages)
		bodies.set(message.properties.messageId, message.content);
	const columns = [[], [], [], [], []];
	for (const key of [...bodies.keys()].sort())
		[key, ...values_of(JSON.parse(bodies.get(key)))].forEach((value, i) => columns[i].push(value));
	await pool.query({ ...many, values: columns });
}

// Whatever goes wrong ends the program: the broker gives what is not acked to the next one.
function fail(error) {
	console.error(error);
	process.exit(1);
}

async function open_channel(connection, prefetch) {
	const channel = await connection.createChannel();
	channel.on('error', fail);
	await channel.prefetch(prefetch);
	return channel;
}

async function consume_each(connection, pool, work) {
	const channel = await open_channel(connection, PREFETCH);
	await channel.consume(process.env.BENCH_QUEUE, (message) => {
		if (message === null)
			return fail(new Error('cancelled by the broker'));
		work(pool, message).then(() => channel.ack(message), fail);
	});
}

// One batch at a time, of what is there, while the next ones arrive: one ack is for all of it.
async function consume_batches(connection, pool) {
	const channel = await open_channel(connection, 10 * BATCH);
	const waiting = [];
	let is_busy = false;
	const take = async () => {
		is_busy = true;
		while (waiting.length > 0) {
			const messages = waiting.splice(0, BATCH);
			await in_sets(pool, messages);
			channel.ack(messages.at(-1), true);
		}
		is_busy = false;
	};
	await channel.consume(process.env.BENCH_QUEUE, (message) => {
		if (message === null)
			return fail(new Error('cancelled by the broker'));
		waiting.push(message);
		// Once the rest of what came in the same read is here too.
		if (!is_busy) {
			is_busy = true;
			setImmediate(() => take().catch(fail));
		}
	});
}

function post(agent, message) {
	const headers = { 'Content-Type': 'application/json', 'Idempotency-Key': message.properties.messageId };
	return new Promise((resolve, reject) => {
		http.request(process.env.BENCH_ENDPOINT, { method: 'POST', agent, headers }, (response) => {
			response.resume().on('end', () => response.statusCode < 300 ? resolve() : reject(new Error('refused')));
		}).on('error', reject).end(message.content);
	});
}

// CALLS messages are in work, and as many wait.  A call that a crash interrupts is repeated.
async function consume_calls(connection, pool) {
	const channel = await open_channel(connection, 2 * CALLS);
	const agent = new http.Agent({ keepAlive: true, maxFreeSockets: CALLS });
	const waiting = [];
	let n_working = 0;
	const work = async () => {
		n_working++;
		for (let message; (message = waiting.shift()) !== undefined; channel.ack(message)) {
			const values = [message.properties.messageId];
			if ((await pool.query({ ...known, values })).rowCount !== 0)
				continue;
			await post(agent, message);
			await pool.query({ ...claim, values });
		}
		n_working--;
	};
	await channel.consume(process.env.BENCH_QUEUE, (message) => {
		if (message === null)
			return fail(new Error('cancelled by the broker'));
		waiting.push(message);
		if (n_working < CALLS)
			work().catch(fail);
	});
}

async function main(mode) {
	const pool = new Pool({ max: POOL });
	pool.on('error', fail);
	const connection = await amqplib.connect(process.env.BENCH_AMQP_URI);
	connection.on('error', fail);
	process.on('SIGTERM', () => process.exit(0));
	if (mode === 'pool')
		await consume_each(connection, pool, in_transaction);
	else if (mode === 'hot')
		await consume_each(connection, pool, (_, message) => in_transaction(pool, message, true));
	else if (mode === 'one')
		await consume_each(connection, pool, in_statement);
	else if (mode === 'batch')
		await consume_batches(connection, pool);
	else if (mode === 'calls')
		await consume_calls(connection, pool);
	else
		throw new Error('usage: peer.js pool|hot|one|batch|calls');
}

main(process.argv[2]).catch(fail);
