// SPDX-License-Identifier: MIT
// Runs a Nest application outside inboxd.  It leaves its queues to inboxd, and gives its messages ids.
'use strict';
const { randomUUID } = require('node:crypto');
const { NoConnection, isServable, serverOf } = require('./bootstrap.js');
const { around, before, load } = require('./nest.js');
const { shared } = require('./process.js');

function runAsPublisher() {
  load('@nestjs/core'); // In the other order, a circle of imports makes Nest miss its module for WebSockets.
  const { ClientRMQ, NestMicroservice } = load('@nestjs/microservices');
  shared.runsNest = true;
  before(NestMicroservice.prototype, 'listen', microservice => {
    const server = serverOf(microservice);
    if (!isServable(server)) return;
    server.server = new NoConnection();
    server.listen = (/** @type {() => void} */ callback) => {
      server._status$?.next('connected');
      callback();
    };
  });
  around(ClientRMQ.prototype, 'createChannel', (proceed, client) => {
    const created = proceed();
    for (const [method, at] of Object.entries(client.channel ? { publish: 3, sendToQueue: 2 } : {})) {
      before(client.channel, method, (_, args) => {
        args[at] = { ...args[at], messageId: args[at]?.messageId ?? randomUUID() };
      });
    }
    return created;
  });
}

module.exports = { runAsPublisher };
