// SPDX-License-Identifier: MIT
// Has the steps of real_commits.py.
import { currentMessage } from 'inboxd';
import { mkdir, rmdir } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';

const { Client, Pool } = require('pg');
const { DATABASE_URL, DIRECT_URL, POOLED, SCRATCH } = process.env;
export const pool = new Pool({ connectionString: DATABASE_URL, max: 1 });

const execute = async (text: string, ...values: unknown[]) =>
  (await pool.query({ text, values, name: POOLED ? undefined : text })).rows[0];
export const write = (word: string) => execute('INSERT INTO orders (id) VALUES ($1)', word);

export const steps = (send: (word: string) => unknown, retry: () => void): Record<string, () => Promise<unknown>> => ({
  async count() {
    while (!await mkdir(`${SCRATCH}/lock`).then(() => true, () => false)) await sleep(1);
    await execute('UPDATE counter SET n = $1', (await execute('SELECT n FROM counter')).n + 1);
    await rmdir(`${SCRATCH}/lock`);
  },
  async hook() {
    currentMessage()!.afterCommit(async () => {
      const other = new Client(DIRECT_URL);
      await other.connect();
      await write(`saw ${(await other.query('SELECT FROM orders')).rowCount}`);
      await other.end();
    });
    await write('hook');
  },
  async sends() {
    for (const [word, end] of [['undone', 'ROLLBACK'], ['kept', 'COMMIT']]) {
      await execute('BEGIN');
      await write(word);
      await send(`<${word}>`);
      await execute(end);
    }
    await send('<outside>');
  },
  async fail() {
    await write('fail');
    await send('<failing>');
    throw new TypeError('a bug');
  },
  async again() {
    await write('again');
    if (currentMessage()!.attempt === 1) retry();
  },
  pid: () => write(`pid ${process.pid}`),
});
