// SPDX-License-Identifier: MIT
// Chooses the options and the notes that `inboxctl init nestjs` prints.
'use strict';
const fs = require('node:fs');
const path = require('node:path');
const { GOLEVELUP } = require('./bootstrap.js');
const { queueRules } = require('./dead_letter.js');
const { load, versionWarnings } = require('./nest.js');
const { findPackage } = require('./process.js');

const MOST_WORKERS = 4;
const MOST_IMMEDIATE_RETRIES = 100;
const READ_BY_NODE = ['NODE_ENV', 'NODE_EXTRA_CA_CERTS', 'NODE_OPTIONS', 'NODE_PATH', 'NODE_TLS_REJECT_UNAUTHORIZED'];
/** Matches the variables that belong to the user's shell, or that inboxd sets. */
const NOT_COPIED = /^(_|HOME|HOSTNAME|LANG|LOGNAME|MAIL|PATH|PWD|SHELL|TERM|TMPDIR|USER|INBOXD_\w+)$/;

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
    workers: Math.min((!server.noAck && server.options.prefetchCount) || MOST_WORKERS, MOST_WORKERS),
    delivery_limit: hasLimit ? Math.max(deliveryLimit, 1) : undefined,
    retry: hasLimit ? { immediate: Math.min(deliveryLimit, MOST_IMMEDIATE_RETRIES) } : undefined,
  };
}

/** @param {any} server */
function prefetchNote(server) {
  const { prefetchCount } = server.options;
  const { workers } = consumerFor(server);
  return prefetchCount > 0 && Number(prefetchCount) !== workers &&
    `The queue ${server.queue} has prefetchCount ${prefetchCount}, but inboxd runs ${workers} messages at once. ` +
    'Set "workers" to change that; each worker is a process that loads the application.';
}

/**
 * @param {string} directory
 * @returns {string[]}
 */
function scriptsBelow(directory) {
  return fs.readdirSync(directory, { withFileTypes: true }).flatMap(entry => {
    const file = path.join(directory, entry.name);
    if (entry.isDirectory()) return /^(\.|node_modules$)/.test(entry.name) ? [] : scriptsBelow(file);
    return entry.isFile() && /\.[cm]?[jt]s$/.test(file) ? [file] : [];
  });
}

/**
 * Returns the variables that the application's code names.  A service does not inherit the user's environment.
 * @param {Record<string, string>} variables
 * @param {string} directory of the main file
 */
function usedVariables(variables, directory) {
  const loaded = Object.keys(require.cache)
    .filter(file => !file.includes('/node_modules/') && !file.startsWith(path.dirname(__dirname)));
  const words = new Set([...READ_BY_NODE, ...[...new Set([...scriptsBelow(directory), ...loaded])]
    .flatMap(file => fs.readFileSync(file, 'utf8').match(/\w+/g) ?? [])]);
  return Object.fromEntries(Object.entries(variables).filter(([name]) => words.has(name) && !NOT_COPIED.test(name)));
}

/**
 * @param {import('./bootstrap.js').Bootstrap} bootstrap
 * @param {any[]} servers that get a consumer
 * @param {string} publisher is the command that runs the application without consuming
 */
function notesFor(bootstrap, servers, publisher) {
  const foreign = [...bootstrap.servers.keys()].filter(({ queue }) => !servers.some(each => each.queue === queue));
  return [
    ...versionWarnings(),
    "Nest's client sends no message id. A message without one is not deduplicated, and runs again after a crash, " +
      'even if it has committed. Give each publisher ' +
      '"serializer: messageIds()" from inboxd/nestjs, then remove on_missing_key. What handlers emit has an id.',
    bootstrap.skipped.size !== 0 && `inboxd does not serve ${[...bootstrap.skipped].join(', ')}. Replace the usual ` +
      `command with this one, which leaves the queues to inboxd and adds message ids: ${publisher}`,
    ...servers.map(prefetchNote),
    ...foreign.map(({ queue }) => `The queue ${queue} is on another broker or virtual host: add it to "brokers", ` +
      'with a copy of a consumer.'),
    findPackage(GOLEVELUP) && `${GOLEVELUP} is not supported: its handlers are refused at the start.`,
    findPackage('@nestjs/schedule') && 'Each worker is a process of its own, and runs each @Cron job.',
    findPackage('@nestjs/websockets') && 'Handlers reach the clients of a gateway only through Redis or the like.',
    'Under systemd, Node needs the drop-in jit.conf: see nestjs.md.',
  ].filter(Boolean);
}

module.exports = { consumerFor, notesFor, usedVariables };
