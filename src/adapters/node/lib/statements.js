// SPDX-License-Identifier: MIT
// Finds statements that a handler does not await.  The usual ORMs all send them through the package pg.
'use strict';
const { setImmediate: nextTurn, setTimeout: sleep } = require('node:timers/promises');
const { findPackage, shared } = require('./process.js');
const { noteStatement, watchTransactions } = require('./transactions.js');

/** @type {Set<{readyForQuery?: boolean}>} */
const clients = new Set();

/**
 * Warns of a statement that runs after its message is done.  Only a call of pg that returns a promise is sure
 * to run in the async context of its own message.
 * @param {unknown} result
 */
function warnIfLate(result) {
  if (result instanceof Promise && shared.context?.getStore()?.isRunning === false) {
    shared.warning = 'a statement ran after its message was done, and may be lost: await it in the handler';
  }
}

function watchStatements() {
  const path = findPackage('pg');
  if (path === undefined) return;
  const { Client, Pool } = require(path);
  for (const [{ prototype }, name] of [[Client, 'connect'], [Client, 'query'], [Pool, 'query']]) {
    const original = prototype[name];
    prototype[name] = function (/** @type {unknown[]} */ ...args) {
      if (this instanceof Client && !clients.has(this) && !this._ending && !this._ended) {
        clients.add(this);
        this.once('end', () => clients.delete(this));
        watchTransactions(this);
      }
      if (name === 'query' && clients.has(this)) noteStatement(this);
      const result = original.apply(this, args);
      warnIfLate(result);
      return result;
    };
  }
}

function isBusy() {
  for (const client of clients) if (!client.readyForQuery) return true;
  return false;
}

/** Waits for the statements that have begun, and for those that follow from them without another wait. */
async function finishStatements() {
  await nextTurn();
  while (isBusy()) await sleep(1);
}

module.exports = { finishStatements, watchStatements };
