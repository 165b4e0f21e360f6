// SPDX-License-Identifier: MIT
// This consumer uses no framework.  The type of a message says what it does.
import { Reject, Retry, serve } from 'inboxd';
import { writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Sequelize } from 'sequelize';

const db = new Sequelize(process.env[process.argv[2] ?? 'DATABASE_URL']!, { logging: false });
const next = `${process.env.QUEUE}.next`;
const add = (id: unknown) => db.query('INSERT INTO orders (id) VALUES ($1)', { bind: [id] });

serve(async message => {
  console.log('{"outcome": "reject"}');
  writeSync(1, '{"outcome": "reject"}\n');
  await db.transaction(transaction => db.query('INSERT INTO mails VALUES ($1)', { bind: [message.key], transaction }));
  switch (message.properties.type) {
    case 'echo':
      message.publish('nobody', '', { mandatory: false, orderKey: 'echo' });
      message.publish(next, message.body, { headers: message.headers, priority: 2, orderKey: 'echo' });
      return { attempt: message.attempt, hasKey: Boolean(message.idempotencyKey) };
    case 'delay':
      return message.publish(next, message.json(), { delayMs: 3_600_000 });
    case 'hook':
      return message.afterCommit(() => add(`after ${message.text()}`));
    case 'late':
      sleep(100).then(() => message.publish(next, '')).catch(() => console.log('too late'));
      return;
    case 'retry':
      throw new Retry('not yet', { delayMs: 7_200_000 });
    case 'reject':
      console.log('rejects', message.isBatched ? 'in a batch' : 'alone');
      throw new Reject('never');
    case 'throw':
      throw new TypeError('two\nlines');
  }
}, { probe: async query => (await db.query(query, { plain: true }))?.inboxd, close: () => db.close() });
