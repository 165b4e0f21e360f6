// SPDX-License-Identifier: MIT
// This consumer uses no framework.  The type of a message says what it does.
import { serve } from 'inboxd';
import { writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Sequelize } from 'sequelize';

const db = new Sequelize(process.env.DATABASE_URL!, { logging: false });
const next = `${process.env.QUEUE}.next`;

serve(async message => {
  console.log('{"outcome": "reject"}');
  writeSync(1, '{"outcome": "reject"}\n');
  await db.transaction(transaction => db.query('INSERT INTO mails VALUES ($1)', { bind: [message.key], transaction }));
  switch (message.properties.type) {
    case 'echo':
      return message.publish(next, message.body, { headers: message.headers });
    case 'dropped':
      return ['first', 'second'].forEach(async step => {
        await fetch('data:,', { method: 'POST', body: step, signal: AbortSignal.timeout(600000) });
        await sleep(100);
        await db.query('INSERT INTO mails VALUES ($1)', { bind: [step] });
      });
    case 'late':
      sleep(100).then(() => message.publish(next, '')).catch(() => console.log('too late'));
  }
}, { probe: async query => (await db.query(query, { plain: true }))?.inboxd, close: () => db.close() });
