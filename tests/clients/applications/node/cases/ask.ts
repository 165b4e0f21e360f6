// SPDX-License-Identifier: MIT
// Sends the requests of its argument, a list of [pattern, data, message id], and prints what each gets as JSON.
import { ClientProxyFactory, RmqRecordBuilder, Transport } from '@nestjs/microservices';
import { messageIds } from 'inboxd/nestjs';
import { catchError, lastValueFrom, of, timeout, toArray } from 'rxjs';

async function ask(requests: [unknown, unknown, string?][]) {
  const client = ClientProxyFactory.create({
    transport: Transport.RMQ,
    options: { urls: [process.env.AMQP_URL!], queue: process.env.QUEUE, noAssert: true, serializer: messageIds() },
  });
  const headers: any = { n: 7, bytes: Buffer.from([255]), at: { '!': 'timestamp', value: 17 }, a: [1.5, { b: true }] };
  await client.connect();
  const answers = await Promise.all(requests.map(([pattern, data, messageId]) => lastValueFrom(
    client.send(pattern, new RmqRecordBuilder(data).setOptions({ messageId, headers }).build())
      .pipe(timeout(60_000), catchError(error => of({ error })), toArray()))));
  await client.close();
  console.log(JSON.stringify(answers));
}
ask(JSON.parse(process.argv[2]));
