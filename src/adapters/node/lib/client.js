// SPDX-License-Identifier: MIT
// Redirects what Nest's client sends from a handler to the outbox.  Outside handlers the client is unchanged.
'use strict';
const { AsyncResource } = require('node:async_hooks');
const { describe, shared } = require('./process.js');
const { context, currentMessage } = require('./serve.js');

/**
 * @param {any} options of a client or a server
 * @returns {string[]} its hosts, each with port and virtual host
 */
function brokersOf(options) {
  return [options.urls ?? 'amqp://localhost'].flat().map(entry => {
    const address = entry.url ?? entry;
    const url = typeof address === 'string' ? new URL(address) : address;
    const port = url.port || (url.protocol?.startsWith('amqps') ? 5671 : 5672);
    return `${url.hostname} ${port} ${decodeURIComponent(url.vhost ?? url.pathname?.slice(1) ?? '') || '/'}`;
  });
}

/**
 * @param {any} ClientRMQ
 * @param {{urls?: unknown}} serverOptions
 */
function redirectClients({ prototype }, serverOptions) {
  const { connect, dispatchEvent, publish } = prototype;
  const brokers = serverOptions.urls === undefined ? undefined : brokersOf(serverOptions);
  /** @type {WeakSet<object>} */
  const checked = new WeakSet();

  /**
   * Sends on the client's own connection, as outside a handler.
   * @param {unknown} client
   * @param {() => unknown} send
   */
  const sendDirectly = (client, send) => context.run(undefined, async () => {
    await connect.call(client);
    return send();
  });

  prototype.connect = function () {
    return currentMessage() ? Promise.resolve() : connect.call(this);
  };

  prototype.dispatchEvent = async function (/** @type {unknown} */ packet) {
    const message = currentMessage();
    if (!message) {
      if (context.getStore() || shared.isHandling) {
        shared.warning = 'client.emit was called beside a handler, and bypassed the outbox: await it in the handler';
      }
      await connect.call(this);
      return dispatchEvent.call(this, packet);
    }
    if (brokers && !checked.has(this) && !brokersOf(this.options).some(broker => brokers.includes(broker))) {
      if (message.hasRealCommits) return sendDirectly(this, () => dispatchEvent.call(this, packet));
      throw message.refuse('client.emit to another broker or virtual host cannot go through the outbox: give the ' +
        'client the urls of the microservice, or set "commit: real"');
    }
    checked.add(this);
    try {
      return await dispatchEvent.call(Object.create(this, { channel: { value: message.delivery.channel } }), packet);
    } catch (error) {
      // Nobody sees the error of an emit without a subscriber.
      throw message.refuse(`client.emit has failed: ${describe(error)}`);
    }
  };

  prototype.publish = function (/** @type {unknown} */ packet, /** @type {(reply: object) => void} */ callback) {
    const message = currentMessage();
    if (!message) return publish.call(this, packet, callback);
    if (message.hasRealCommits) {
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
