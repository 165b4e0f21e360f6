// SPDX-License-Identifier: MIT
// Keeps outgoing messages out of the transactions of other work.  Under `commit: real`, inboxd adds a message to the
// transaction that was used last, so its rollback would lose the message.
'use strict';
const { shared } = require('./process.js');

/** @typedef {import('./message.js').Message} Message */

/** @type {Set<object>} Holds the clients of pg that have a statement or a transaction open, and waiting sends. */
const open = new Set();
/** @type {Message | undefined} Holds the message that has opened a client, until other work overlaps with that. */
let owner;
/** @type {Message | undefined} */
let waiting;

/** @param {object} work */
function noteEnd(work) {
  open.delete(work);
  if (open.size !== 0) return;
  waiting?.flush();
  owner = waiting = undefined;
}

/** @param {any} client of pg */
function watchTransactions(client) {
  client.once('end', () => noteEnd(client));
  client.connection?.prependListener('readyForQuery', (/** @type {{status: string}} */ { status }) =>
    (status === 'I' ? noteEnd(client) : open.add(client)));
}

/** @param {object} client of pg */
function noteStatement(client) {
  if (open.size === 0) owner = shared.context?.getStore();
  if (open.add(client).size > 1) owner = undefined;
}

/**
 * If a statement runs while a send waits, then the handler has not awaited the send.
 * @param {Promise<unknown>} wait
 */
function noteWaitingSend(wait) {
  open.add(wait);
  return wait.finally(() => noteEnd(wait));
}

/**
 * Sends what a message has published: into its own transaction, or when no transaction is open.
 * @param {Message} message
 */
function flushSafely(message) {
  if (open.size === 0 || (owner === message && waiting !== message)) message.flush();
  else waiting = message;
}

module.exports = { flushSafely, noteStatement, noteWaitingSend, watchTransactions };
