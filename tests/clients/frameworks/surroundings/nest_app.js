// SPDX-License-Identifier: MIT
// Interprets the steps of framework.py under NestJS.  It knows nothing of inboxd.
'use strict';
require('reflect-metadata');
const { appendFileSync } = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { Controller, Module } = require('@nestjs/common');
const { NestFactory } = require('@nestjs/core');
const { ClientProxyFactory, EventPattern, Transport } = require('@nestjs/microservices');
const { WsAdapter } = require('@nestjs/platform-ws');
const { ScheduleModule, Timeout } = require('@nestjs/schedule');
const { WebSocketGateway } = require('@nestjs/websockets');
const { Pool } = require('pg');
const { lastValueFrom } = require('rxjs');

const variable = name => ({ ...process.env })[name];
const poolOf = name => new Pool({ connectionString: variable(name) })
  .on('error', () => {}).on('connect', client => client.on('error', () => {}));
const [other, pool] = ['OTHER_URL', 'DATABASE_URL'].map(poolOf);
const rmq = queue => ({ transport: Transport.RMQ, options: { urls: [variable('AMQP_URL')], queue } });
const out = ClientProxyFactory.create(rmq('out'));
const note = (name, value = null) => appendFileSync(`${variable('SCRATCH')}/notes`, `${JSON.stringify([name, value])}\n`);
const ask = async (db, text) => Object.values((await db.query(text)).rows[0])[0];
let mutex = Promise.resolve();

const STEPS = {
  note: (_, name) => note(name),
  sql: (db, text) => db.query(text).catch(() => {}),
  show: async (db, text) => note('saw', await ask(db, text)),
  other: async (_, text) => note('saw', await ask(other, text)),
  variable: (_, name) => note('saw', variable(name) ?? 'sandbox'),
  send: (_, word) => lastValueFrom(out.emit('word', `<${word}>`)),
  add: db => (mutex = mutex.then(async () => {
    const total = await ask(db, 'TABLE total');
    await sleep(10);
    await db.query('UPDATE total SET n = $1', [total + 1]);
  })),
};

class Steps {
  async run(steps) {
    const db = await pool.connect();
    for (const [name, text] of steps) await STEPS[name](db, text);
    db.release(true);
  }
}
class Jobs {
  start() {
    note('started');
  }
}
for (const [{ prototype }, name, decorator] of [[Steps, 'run', EventPattern('run')], [Jobs, 'start', Timeout(0)]]) {
  Reflect.decorate([decorator], prototype, name, Object.getOwnPropertyDescriptor(prototype, name));
}
Controller()(Steps);
class Notices {}
WebSocketGateway()(Notices);

class Root {}
Module({
  imports: variable('JOBS') ? [ScheduleModule.forRoot()] : [],
  controllers: [Steps],
  providers: [{ provide: 'OTHER', useValue: other }, { provide: 'POOL', useValue: pool }, Jobs,
    ...variable('GATEWAY') ? [Notices] : []],
})(Root);

async function serveGateway() {
  const app = await NestFactory.create(Root);
  app.useWebSocketAdapter(new WsAdapter(app));
  app.connectMicroservice(rmq('a'));
  await app.startAllMicroservices();
  note('port', (await app.listen(0, '127.0.0.1')).address().port);
}

(async () => {
  if (variable('GATEWAY')) return serveGateway();
  for (const queue of variable('QUEUES').split(',')) {
    await (await NestFactory.createMicroservice(Root, rmq(queue))).listen();
  }
})();
