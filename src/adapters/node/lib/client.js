// SPDX-License-Identifier: MIT
// Redirects what Nest's client sends from a handler to the outbox.  Outside handlers the client is unchanged.
'use strict';
const { AsyncResource } = require('node:async_hooks');
const { declarationsOf, declare, haveSameBroker, recordTopology } = require('./broker.js');
const { before } = require('./nest.js');
const { describe, log, shared } = require('./process.js');
const { context, currentMessage } = require('./serve.js');
const { noteWaitingSend } = require('./transactions.js');

const DECLARE_AGAIN_MS = 60000;

/**
 * @typedef {object} State
 * @property {unknown} connection is that of the microservice at the time of the declaration
 * @property {boolean} isForeign
 * @property {import('./broker.js').Call[]} [declared]
 * @property {Promise<unknown>} [ready]
 */

/**
 * @param {any} client
 * @returns {Promise<State['declared']>} what the client declares under Nest, if all of it is there
 */
async function declareFor(client) {
  const calls = await declarationsOf(client);
  if (calls.length === 0) return calls;
  const manager = await client.createClient();
  const failure = await declare(manager, calls);
  manager.close().catch(() => {});
  if (failure) {
    log(failure);
    shared.warning = 'the queue or exchange of a client was not declared: see the log';
  }
  return failure ? undefined : calls;
}

/**
 * Nest sends only when its declarations are in place, so an event waits in the outbox for the queue they lead to.
 * @param {State['declared']} declared
 * @param {string} exchange
 * @param {string} routingKey
 */
const needsQueue = (declared, exchange, routingKey) => !declared || declared.some(([method, , source, key]) =>
  exchange === '' ? method === 'assertQueue' : method === 'bindQueue' && source === exchange && key === routingKey);

/**
 * @param {any} ClientRMQ
 * @param {boolean} isDryRun if true, nothing is declared, and events from outside a handler are dropped
 */
function redirectClients({ prototype }, isDryRun) {
  const { connect, dispatchEvent, publish } = prototype;
  /** @type {WeakMap<object, State>} */
  const states = new WeakMap();

  /**
   * Declares at the first use of a client and after a reconnect, as Nest does.
   * @param {any} client
   * @param {import('./message.js').Message} message
   */
  function prepare(client, message) {
    const { options, server: { connection } } = message.delivery.service.server;
    const known = states.get(client);
    if (known && (!connection || known.connection === connection)) return known;
    /** @type {State} */
    const state = { connection, isForeign: options.urls !== undefined && !haveSameBroker(client.options, options) };
    states.set(client, state);
    if (isDryRun || state.isForeign) return state;
    state.ready = message.waitFor(noteWaitingSend(context.run(undefined, async () => {
      state.declared = await declareFor(client);
      if (!state.declared) setTimeout(() => states.delete(client), DECLARE_AGAIN_MS).unref();
    })));
    return state;
  }

  /**
   * Sends on the client's own connection, as outside a handler.
   * @param {unknown} client
   * @param {() => unknown} send
   */
  const sendDirectly = (client, send) => context.run(undefined, async () => {
    await connect.call(client);
    return send();
  });

  if (isDryRun) before(prototype, 'setupChannel', (_, [channel]) => channel.connection && recordTopology(channel));

  prototype.connect = async function () {
    const message = currentMessage();
    return message ? prepare(this, message).ready : connect.call(this);
  };

  prototype.dispatchEvent = async function (/** @type {{pattern: unknown}} */ packet) {
    const message = currentMessage();
    if (!message) {
      if (context.getStore() || shared.isHandling) {
        shared.warning = 'client.emit was called outside a handler, and bypassed the outbox: await it in the handler';
      }
      return isDryRun ? undefined : sendDirectly(this, () => dispatchEvent.call(this, packet));
    }
    const { isForeign, declared } = prepare(this, message);
    if (isForeign) {
      if (message.hasRealCommits) return message.waitFor(sendDirectly(this, () => dispatchEvent.call(this, packet)));
      throw message.refuse('client.emit to another broker or virtual host cannot go through the outbox: give the ' +
        'client the urls of the microservice, or set "commit: real"');
    }
    /** @type {import('./channel.js').Channel['publish']} */
    const send = (exchange, routingKey, content, options, confirm) => message.delivery.channel.publish(
      exchange, routingKey, content, {
        ...options,
        // The plugin for delayed messages reports each of them as unroutable.
        mandatory: options?.mandatory ||
          (needsQueue(declared, exchange, routingKey) && !(exchange && options?.headers?.['x-delay'] >= 1)),
        messageId: options?.messageId ?? message.delivery.idFor(exchange, routingKey, packet.pattern),
      }, confirm);
    const channel = { publish: send, sendToQueue: send.bind(null, '') };
    try {
      return await dispatchEvent.call(Object.create(this, { channel: { value: channel } }), packet);
    } catch (error) {
      // Nobody sees the error of an emit that is not awaited, and the rest of the work must not commit without it.
      throw message.hasRealCommits ? error : message.refuse(`client.emit has failed: ${describe(error)}`);
    }
  };

  prototype.publish = function (/** @type {unknown} */ packet, /** @type {(reply: object) => void} */ callback) {
    const message = currentMessage();
    if (!message && this.responseEmitter) return publish.call(this, packet, callback);
    const { consumer, server } = message?.delivery.service ?? {};
    if (message && consumer.workers === 1 && this.options.queue === consumer.queue &&
        haveSameBroker(this.options, server.options)) {
      callback({ err: message.refuse('client.send to the queue of its handler needs a second worker') });
      return () => {};
    }
    if (!message || message.hasRealCommits) {
      const reply = AsyncResource.bind(callback);
      const sent = sendDirectly(this, () => publish.call(this, packet, reply)).catch(err => reply({ err }));
      return () => sent.then(unsubscribe => typeof unsubscribe === 'function' && unsubscribe());
    }
    callback({
      err: message.refuse('client.send in a handler would wait for a reply to a message that leaves only after the ' +
        'commit: use client.emit, or set "commit: real"'),
    });
    return () => {};
  };
}

module.exports = { redirectClients };
