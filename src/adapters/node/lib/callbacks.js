// SPDX-License-Identifier: MIT
// Keeps the current message known in callbacks of drivers.  Node runs a callback in the async context in which its
// socket or thread was created, which is the start of the program or an earlier message.
'use strict';
const { Socket } = require('node:net');
const { Worker } = require('node:worker_threads');

/** @typedef {import('./message.js').Message} Message */

/**
 * Assigns the events of a socket or thread to the running message, if that message was the last to write to it.
 * @param {import('node:async_hooks').AsyncLocalStorage<Message | undefined>} context
 */
function followCallbacks(context) {
  /** @type {WeakMap<object, Message | undefined>} */
  const writers = new WeakMap();
  for (const [{ prototype }, name] of /** @type {[any, string][]} */ ([[Socket, 'write'], [Worker, 'postMessage']])) {
    const { [name]: write, emit } = prototype;
    prototype[name] = function (/** @type {unknown[]} */ ...args) {
      writers.set(this, context.getStore());
      return write.apply(this, args);
    };
    prototype.emit = function (/** @type {unknown[]} */ ...args) {
      const message = writers.get(this);
      return message?.isRunning ? context.run(message, () => emit.apply(this, args)) : emit.apply(this, args);
    };
  }
}

module.exports = { followCallbacks };
