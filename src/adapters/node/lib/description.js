// SPDX-License-Identifier: MIT
// Describes a Nest application for `inboxd --check --connect` and `inboxctl init`.
'use strict';
const { declarationsOf, haveSameBroker, urisOf } = require('./broker.js');
const { libraryOf } = require('./connections.js');
const { queueRules } = require('./dead_letter.js');
const { before, load, nestVersion } = require('./nest.js');

/** @returns {any[]} a list that gets each RabbitMQ client that is created from now on */
function collectClients() {
  /** @type {any[]} */
  const clients = [];
  before(load('@nestjs/microservices').ClientRMQ.prototype, 'initializeSerializer', client => clients.push(client));
  return clients;
}

/** @param {{schema?: string, tableName: string}} table */
function quote({ schema, tableName }) {
  return (schema ? [schema, tableName] : [tableName]).map(name => `"${name.replaceAll('"', '""')}"`).join('.');
}

/** @param {(string | undefined)[]} names */
const distinct = names => [...new Set(names)].filter(name => name !== undefined);

/**
 * @param {import('./bootstrap.js').Bootstrap} bootstrap
 * @param {any} server chooses the broker; servers and clients of other brokers are left out
 * @param {any[]} clients
 * @param {import('./connections.js').Connection[]} connections
 */
async function describeApplication(bootstrap, server, clients, connections) {
  const isHere = (/** @type {any} */ other) => other === server || haveSameBroker(other.options, server.options);
  const servers = [...bootstrap.servers.keys()].filter(isHere);
  const atStart = servers.flatMap(each => (each.options.queue && bootstrap.servers.get(each)) || []);
  const calls = [...atStart, ...(await Promise.all(clients.filter(isHere).map(declarationsOf))).flat()];
  const declared = (/** @type {string} */ method) => calls.filter(call => call[0] === method).map(call => call[1]);
  const [first] = connections[0] ?? [];
  const query = "SELECT pg_catalog.current_setting('search_path') AS path";
  const rows = first && await libraryOf(first)?.rows(first, query);
  return {
    inboxd: 'application',
    framework: `NestJS ${nestVersion()}`,
    broker: server.options.urls && urisOf(server.options),
    tables: distinct(connections.flatMap(([each]) => libraryOf(each)?.tables?.(each) ?? []).map(quote)),
    search_path: rows ? /** @type {any} */ (rows)[0].path : undefined,
    queues: distinct(servers.map(each => each.queue)),
    declares: distinct(declared('assertQueue').filter(Boolean)),
    exchanges: distinct(['', ...declared('assertExchange'), ...servers.map(each => queueRules(each).exchange)]),
  };
}

module.exports = { collectClients, describeApplication };
