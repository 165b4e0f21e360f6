// SPDX-License-Identifier: MIT
// Chooses the options and the notes that `inboxctl init nestjs` prints.
'use strict';
const { queueRules } = require('./dead_letter.js');
const { load, versionWarnings } = require('./nest.js');
const { refuseToStart } = require('./process.js');

const MOST_IMMEDIATE_RETRIES = 100;

/**
 * Tells whether handlers get only bodies with a pattern and data.  Other bodies would all have the same fingerprint.
 * @param {any} server
 */
function hasOnlyPackets(server) {
  const { prototype } = load('@nestjs/microservices').ServerRMQ;
  return !server.options.deserializer && server.handleMessage === prototype.handleMessage &&
    ![...server.getHandlers().keys()].some(pattern => String(pattern) === 'undefined');
}

/** @param {any} server */
function consumerFor(server) {
  const { deliveryLimit } = queueRules(server);
  const hasLimit = Number.isFinite(deliveryLimit);
  return {
    queue: server.queue,
    // The body of a request also has an id, which is new for each call.
    fingerprint: hasOnlyPackets(server) ? ['json:/pattern', 'json:/data'] : undefined,
    // Nest sends no message id, and equal bodies may be separate events.
    on_missing_key: 'process',
    delivery_limit: hasLimit ? Math.max(deliveryLimit, 1) : undefined,
    retry: hasLimit ? { immediate: Math.min(deliveryLimit, MOST_IMMEDIATE_RETRIES) } : undefined,
  };
}

/**
 * Returns the members that src/ctl/init/choices.c reads, and refuses what no choice fixes.
 * @param {import('./bootstrap.js').Bootstrap} bootstrap
 * @param {any[]} servers that get a consumer
 */
function shapeOf(bootstrap, servers) {
  const providers = bootstrap.providers().map(({ instance }) => instance.constructor ?? Object);
  const gateway = providers.find(type => /** @type {any} */ (Reflect).getMetadata('websockets:is_gateway', type));
  if (gateway) {
    refuseToStart(`handlers could not reach the clients of ${gateway.name}, which connect to another process: ` +
      'give the microservice a main file whose module has no gateway');
  }
  const foreign = [...bootstrap.servers.keys()].find(({ queue }) => !servers.some(each => each.queue === queue));
  if (foreign) refuseToStart(`the queue ${foreign.queue} is on another broker or virtual host: give it a main file`);
  const others = [...servers.slice(1).map(({ queue }) => `the queue ${queue}`), ...bootstrap.skipped].join(', ');
  const overlaps = servers.some(server => server.noAck || Number(server.options.prefetchCount) !== 1);
  const hasJobs = providers.some(({ name }) => name === 'SchedulerOrchestrator');
  const tasks = [overlaps && 'runs several messages at once', others && `serves ${others} beside ${servers[0].queue}`];
  return {
    one_process: overlaps || others ? `is one process that ${tasks.filter(Boolean).join(', and ')}` : undefined,
    not_serial: others && hasJobs ? `the process for ${others} runs the jobs of @nestjs/schedule, too` : undefined,
    unlimited: 'handlers of Nest',
  };
}

/**
 * @param {import('./bootstrap.js').Bootstrap} bootstrap
 * @param {string} publisher is the command that runs the application without consuming
 */
function notesFor(bootstrap, publisher) {
  return [
    ...versionWarnings(),
    "Nest's client sends no message id. To have duplicates recognized, give each publisher " +
      '"serializer: messageIds()" from inboxd/nestjs, then remove on_missing_key. What handlers emit has an id.',
    bootstrap.skipped.size !== 0 && `To serve ${[...bootstrap.skipped].join(', ')}, replace the usual ` +
      `command with this one, which leaves the queues to inboxd and adds message ids: ${publisher}`,
    'Under systemd, Node needs the drop-in jit.conf: see nestjs.md.',
  ].filter(Boolean);
}

module.exports = { consumerFor, notesFor, shapeOf };
