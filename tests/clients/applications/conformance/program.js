// SPDX-License-Identifier: MIT
// Runs the steps of cases.py with the library for Node.
'use strict';
const { Reject, Retry, Timeouts, Wait, serve } = require('inboxd');
const { writeSync } = require('node:fs');
const { Client } = require('pg');

const next = `${process.env.QUEUE}.next`;
const db = new Client(process.env.OWN_URL ?? process.env.DATABASE_URL);
const messages = [];

const camel = name => name.replace(/_(.)/g, (_, letter) => letter.toUpperCase());
const snake = name => name.replace(/[A-Z]/g, letter => `_${letter.toLowerCase()}`);
const rename = (object, how) => Object.fromEntries(Object.entries(object).map(([name, value]) => [how(name), value]));
const milliseconds = seconds => (typeof seconds === 'number' ? seconds * 1000 : undefined);

async function run(message, steps) {
  const note = value => db.query('INSERT INTO notes VALUES ($1, $2)', [message.key, JSON.stringify(value)]);
  const actions = {
    sql: statement => db.query(statement),
    note,
    tell: name => note(name === 'properties' ? rename(message.properties, snake) : message[camel(name)]),
    async look() {
      const other = new Client(process.env.DIRECT_URL);
      await other.connect();
      await note((await other.query('SELECT FROM notes WHERE key = $1', [message.key])).rowCount);
      await other.end();
    },
    json: () => note(message.json()),
    publish: (body, { routing_key: routingKey = next, delay, ...options }) =>
      message.publish(routingKey, body, { ...rename(options, camel), delayMs: milliseconds(delay) }),
    set: (body, { delay, ...options }) => new Timeouts(db)
      .set(message.key, next, body, { ...rename(options, camel), delayMs: milliseconds(delay) }).then(note),
    cancel: () => new Timeouts(db).cancel(message.key).then(note),
    echo: () => message.publish(next, message.body, { headers: message.headers }),
    async stale() {
      try {
        messages.at(-2)?.publish(next, 'stale');
      } catch {
        await note('refused');
      }
    },
    print(text) {
      console.log(text);
      writeSync(1, 'half a line');
    },
    hook: (...inner) => message.afterCommit(() => run(message, inner)),
    first: (...inner) => message.attempt === 1 && run(message, inner),
    batched: (...inner) => message.isBatched && run(message, inner),
    retry: (reason, seconds) => Promise.reject(new Retry(reason, { delayMs: milliseconds(seconds) })),
    wait: name => Promise.reject(new Wait(name)),
    reject: (reason, times = 1) => Promise.reject(new Reject(reason.repeat(times))),
    throw: reason => Promise.reject(new TypeError(reason)),
    exit: code => process.exit(code),
  };
  for (const [name, ...parameters] of steps) {
    if (name === 'return') return parameters[0];
    if (name === 'unfinished') return (function* () { yield; })();
    await actions[name](...parameters);
  }
}

db.connect().then(() => serve(message => {
  messages.push(message);
  return run(message, JSON.parse(message.headers.steps));
}, { probe: async query => (await db.query(query)).rows[0].inboxd, close: () => db.end() }));
