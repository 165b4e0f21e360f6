// SPDX-License-Identifier: MIT
// Provides the database, the clients and the controllers.  Decorators are called as functions, so nothing is compiled.
'use strict';
require('reflect-metadata');
const { appendFileSync, statSync } = require('node:fs');
const { Controller } = require('@nestjs/common');
const { ClientProxyFactory, Ctx, EventPattern, MessagePattern, Payload, Transport } = require('@nestjs/microservices');
const { Pool } = require('pg');
const { lastValueFrom } = require('rxjs');

const pool = new Pool({ connectionString: process.env.DATABASE_URL }).on('error', () => {});
const rmq = options => ({ transport: Transport.RMQ, options: { urls: [process.env.AMQP_URL], ...options } });
const client = options => ClientProxyFactory.create(rmq(options));
const out = client({ queue: 'out' });
const controllers = [];

function record(scenario, word, detail) {
  appendFileSync(`${process.env.SCRATCH}/calls`, `${JSON.stringify([scenario, word, detail])}\n`);
}

/** Returns what a handler works with.  Each effect is labelled with the name of the scenario. */
function toolsFor(data, context, run) {
  const { name } = data;
  const [channel, message] = [context.getChannelRef(), context.getMessage()];
  return {
    name, data, context, run, channel, message,
    call: (word, detail) => record(name, word, detail),
    write: (word, db = pool) => db.query('INSERT INTO words VALUES ($1, $2)', [name, word]).then(() => {}),
    emit: (word, to = out, pattern = 'word') => lastValueFrom(to.emit(pattern, { name, word })),
    ack: () => channel.ack(message),
  };
}

function addController(decorator, body, { use = [], pipes = [], scope } = {}) {
  // A file counts the runs, because a rollback restarts the process.
  const runs = `${process.env.SCRATCH}/runs-${controllers.length}`;
  class Handler {
    handle(data, context) {
      appendFileSync(runs, '.');
      return body.call(this, toolsFor(data, context, statSync(runs).size));
    }
  }
  Payload(...pipes)(Handler.prototype, 'handle', 0);
  Ctx()(Handler.prototype, 'handle', 1);
  const descriptor = Object.getOwnPropertyDescriptor(Handler.prototype, 'handle');
  Reflect.decorate([decorator, ...use], Handler.prototype, 'handle', descriptor);
  Controller({ scope })(Handler);
  controllers.push(Handler);
}

const event = (pattern, ...rest) => addController(EventPattern(pattern), ...rest);
const request = (pattern, ...rest) => addController(MessagePattern(pattern), ...rest);

module.exports = { client, controllers, event, out, pool, record, request, rmq };
