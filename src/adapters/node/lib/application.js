// SPDX-License-Identifier: MIT
// Serves the consumer's queue with the matching microservice of a Nest application.
'use strict';
const { Bootstrap } = require('./bootstrap.js');
const { declare } = require('./broker.js');
const { redirectClients } = require('./client.js');
const { NO_CONNECTION, checkConnections, findConnections } = require('./connections.js');
const { collectClients, describeApplication } = require('./description.js');
const { load, versionWarnings } = require('./nest.js');
const { refuseToStart, requireInboxd, shared, writeLine } = require('./process.js');
const { checkConnection, serveMessages } = require('./serve.js');
const { Service } = require('./server.js');

/**
 * Opens the server's own connection, and declares now and after each reconnect.
 * @param {any} server
 * @param {import('./broker.js').Call[]} declarations
 * @param {Set<string>} warnings
 */
async function connect(server, declarations, warnings) {
  if (!server.options.queue) return;
  const manager = (server.server = await server.createClient());
  for (const { event, callback } of server.pendingEventListeners ?? []) manager.on(event, callback);
  const failure = await declare(manager, declarations);
  if (failure) warnings.add(`the queue ${server.queue} and its bindings were not declared: ${failure}`);
  manager.on('connect', () => declare(manager, declarations));
}

/**
 * @param {Bootstrap} bootstrap
 * @param {string} queue
 */
function chooseServer(bootstrap, queue) {
  const servers = [...bootstrap.servers.keys()];
  return bootstrap.find(queue) ?? (servers.length === 1 ? servers[0] : refuseToStart(
    `no microservice has the queue ${queue}: the application has ${servers.map(server => server.queue).join(', ')}`));
}

/**
 * Runs the shutdown hooks as Nest does for SIGTERM.
 * @param {Bootstrap} bootstrap
 * @param {import('./process.js').Consumer} consumer
 */
async function shutDown({ applications, hasShutdownHooks, servers }, consumer) {
  const { close } = load('@nestjs/core').NestApplicationContext.prototype;
  for (const application of applications) {
    if (hasShutdownHooks) await close.call(application, 'SIGTERM');
    else if (consumer.commit !== 'real') await application.close();
  }
  for (const { server } of servers.keys()) if (server.isConnected()) await server.close();
}

/**
 * Call this before the main file starts its microservices.
 * @param {string[]} except names the providers whose connections lead to other databases
 */
async function serveApplication(except) {
  const consumer = requireInboxd();
  if (!consumer.outbox) refuseToStart('events and replies need the outbox: set "outbox: true" in the consumer');
  if (consumer.reply && !consumer.result) refuseToStart('"reply: true" needs "result: true" in the options');
  shared.runsNest = true;
  const isDryRun = Boolean(consumer.checking || consumer.trial);
  redirectClients(load('@nestjs/microservices').ClientRMQ, isDryRun);
  const clients = consumer.describe ? collectClients() : [];
  /** @type {Bootstrap} */
  const bootstrap = new Bootstrap((server, calls) => isDryRun || connect(server, calls, bootstrap.warnings));
  await bootstrap.finished(consumer.queue);

  const server = chooseServer(bootstrap, consumer.queue);
  const { probe, except: more = [] } = server.options;
  const connections = findConnections(bootstrap.providers()).filter(([, name]) => ![...except, ...more].includes(name));
  if (probe) await checkConnection("the application's connection", probe, 'connect to DATABASE_URL');
  else if (connections.length !== 0) await checkConnections(connections);
  else if (consumer.commit === 'real') bootstrap.warnings.add(`${NO_CONNECTION}, so none was checked`);
  else refuseToStart(`${NO_CONNECTION}: use InboxdServer as the strategy, with the option probe`);
  if (consumer.describe) {
    writeLine(JSON.stringify(await describeApplication(bootstrap, server, clients, probe ? [] : connections)));
  }
  const service = new Service(server, consumer);
  await serveMessages(message => service.handle(message), () => shutDown(bootstrap, consumer),
    { framework: true, warning: [...versionWarnings(), ...bootstrap.warnings].join('; ') || undefined });
}

module.exports = { serveApplication };
