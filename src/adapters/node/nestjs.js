// SPDX-License-Identifier: MIT
// Exports the transport for NestJS, and message ids for its publishers; nestjs.d.ts describes them.
'use strict';
const { currentMessage } = require('./index.js');
const { randomUUID } = require('node:crypto');
const { serveApplication } = require('./lib/application.js');
const { load } = require('./lib/nest.js');
const { requireInboxd, shared } = require('./lib/process.js');

class InboxdServer extends load('@nestjs/microservices').ServerRMQ {
  /** @param {import('./nestjs.js').InboxdOptions} options */
  constructor(options = {}) {
    super(options);
    this.queue = options.queue || requireInboxd().queue;
    if (!shared.runsNest) serveApplication([]);
  }
}

/** @type {typeof import('./nestjs.js').messageIds} */
function messageIds(idOf, serializer) {
  const { RmqRecordSerializer } = load('@nestjs/microservices/serializers/rmq-record.serializer.js');
  const records = new RmqRecordSerializer();
  return {
    serialize(packet) {
      const serialized = (serializer ?? records).serialize(packet);
      // The outbox derives a better id than a random one.
      const messageId = serialized.options?.messageId ?? idOf?.(records.serialize(packet)) ??
        (currentMessage() ? undefined : randomUUID());
      return { ...serialized, options: { ...serialized.options, messageId: messageId?.toString() } };
    },
  };
}

module.exports = { InboxdServer, messageIds };
