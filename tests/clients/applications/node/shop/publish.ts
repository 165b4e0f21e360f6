// SPDX-License-Identifier: MIT
// Places an order for each line of a file.
import { ClientProxyFactory, Transport } from '@nestjs/microservices';
import { messageIds } from 'inboxd/nestjs';
import { readFileSync } from 'node:fs';
import { lastValueFrom } from 'rxjs';

async function publish(ids: string[]) {
  const client = ClientProxyFactory.create({
    transport: Transport.RMQ,
    options: {
      urls: [process.env.AMQP_URL!],
      queue: process.env.QUEUE,
      queueOptions: { durable: true },
      persistent: true,
      serializer: messageIds(({ data }) => `placed-${data.id}`),
    },
  });
  await client.connect();
  await Promise.all(ids.map(id => lastValueFrom(client.emit('order.placed', { id, total: 12.5 }))));
  await client.close();
}
publish(readFileSync(process.argv[2], 'utf8').split('\n').filter(Boolean));
