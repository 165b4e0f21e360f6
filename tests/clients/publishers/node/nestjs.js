// SPDX-License-Identifier: MIT
// nestjs.js QUEUE COUNT sends COUNT messages through the RabbitMQ client of NestJS, each twice, with a message id.  The
// even ones are events.  The odd ones are requests, which get another "id" in the body each time.
'use strict';

const { ClientRMQ, RmqRecordBuilder } = require('@nestjs/microservices');
const { lastValueFrom } = require('rxjs');

async function main(queue, count) {
	const client = new ClientRMQ({ urls: [process.env.INBOXD_TEST_AMQP_URI], queue, noAssert: true, persistent: true });
	await client.connect();
	const record = (i) => new RmqRecordBuilder({ id: `nest-${i}` }).setOptions({ messageId: `nest-${i}` }).build();
	// Nobody answers the requests.  The events come last, so their confirms tell that all was sent.
	for (let i = 1; i < count; i += 2) {
		for (let copy = 0; copy < 2; copy++)
			client.send('order.placed', record(i)).subscribe({ error() {} });
	}
	await new Promise(setImmediate);
	for (let i = 0; i < count; i += 2) {
		for (let copy = 0; copy < 2; copy++)
			await lastValueFrom(client.emit('order.placed', record(i)));
	}
	await client.close();
}

main(process.argv[2], Number(process.argv[3])).catch((error) => {
	console.error(error);
	process.exit(1);
});
