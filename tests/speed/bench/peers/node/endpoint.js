// SPDX-License-Identifier: MIT
// This endpoint on loopback answers after 100 ms, for `make bench`.  It prints its URL.  Each request leaves a row in
// bench_row, which is written later and together with others, so that the endpoint costs little.
'use strict';

const http = require('node:http');
const { Client } = require('pg');

const ANSWER_MS = 100;
const WRITE_EVERY_MS = 20;

async function main() {
	const db = new Client({ application_name: 'endpoint' });
	await db.connect();
	const ids = [];
	const server = http.createServer((request, response) => {
		const pieces = [];
		request.on('data', (piece) => pieces.push(piece));
		request.on('end', () => setTimeout(() => {
			ids.push(JSON.parse(Buffer.concat(pieces)).id);
			response.writeHead(204).end();
		}, ANSWER_MS));
	});
	server.listen({ host: '127.0.0.1', port: 0, backlog: 4096 },
		() => console.log(`http://127.0.0.1:${server.address().port}/`));
	for (;;) {
		await new Promise((resolve) => setTimeout(resolve, WRITE_EVERY_MS));
		if (ids.length > 0)
			await db.query("INSERT INTO bench_row SELECT id, '', 0, 0 FROM unnest($1::text[]) id", [ids.splice(0)]);
	}
}

main().catch((error) => {
	console.error(error);
	process.exit(1);
});
