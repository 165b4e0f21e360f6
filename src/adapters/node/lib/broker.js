// SPDX-License-Identifier: MIT
// Declares queues, exchanges and bindings on the application's own connection to the broker.
'use strict';
const { describe } = require('./process.js');

const CONNECT_TIMEOUT_MS = 5000;
/** Lists the methods of amqplib's channel that neither deliver nor send a message. */
const TOPOLOGY_METHODS = `assertQueue checkQueue deleteQueue purgeQueue bindQueue unbindQueue assertExchange
  checkExchange deleteExchange bindExchange unbindExchange`.split(/\s+/);

/** @typedef {[method: string, ...args: any[]]} Call */

/**
 * @param {any} options of a client or a server
 * @returns {URL[]} strict AMQP URIs, with the defaults of amqplib filled in
 */
function urisOf(options) {
  return [options.urls ?? 'amqp://localhost'].flat().filter(Boolean).map(entry => {
    const address = entry.url ?? entry;
    const isText = typeof address === 'string';
    const url = isText ? new URL(address) : address;
    const scheme = url.protocol?.startsWith('amqps') ? 'amqps' : 'amqp';
    const uri = new URL(`${scheme}://${url.hostname || 'localhost'}:${url.port || (scheme === 'amqp' ? 5672 : 5671)}`);
    const encode = (text = '') => encodeURIComponent(isText ? decodeURIComponent(text) : text);
    [uri.username, uri.password] = url.username ? [encode(url.username), encode(url.password)] : ['guest', 'guest'];
    uri.pathname = encodeURIComponent(decodeURIComponent(url.vhost ?? url.pathname?.slice(1) ?? '') || '/');
    return uri;
  });
}

/**
 * @param {any} a options of a client or a server
 * @param {any} b
 */
function haveSameBroker(a, b) {
  return urisOf(a).some(x => urisOf(b).some(y => x.host === y.host && x.pathname === y.pathname));
}

/**
 * Makes a channel record its declarations instead of sending them.
 * @param {Record<string, unknown>} channel
 */
function recordTopology(channel) {
  /** @type {Call[]} */
  const calls = [];
  for (const method of TOPOLOGY_METHODS) {
    channel[method] = async (/** @type {unknown[]} */ ...args) => {
      calls.push([method, ...args]);
      return { queue: args[0], exchange: args[0] };
    };
  }
  return calls;
}

/**
 * Runs Nest's setup of a channel without a broker, and returns its declarations.
 * @param {any} owner a client or a server
 */
async function declarationsOf(owner) {
  const channel = { prefetch() {}, cancel() {}, on() {}, once() {}, consume: async () => ({ consumerTag: 'inboxd' }) };
  const calls = recordTopology(channel);
  await owner.setupChannel(channel, () => {});
  return calls;
}

/**
 * Makes calls on a new channel, because an error closes its channel.
 * @param {any} manager a connection of amqp-connection-manager
 * @param {Call[]} calls
 * @returns {Promise<unknown>} the result of the last call
 */
async function callBroker(manager, calls) {
  if (!manager.isConnected()) await manager.connect({ timeout: CONNECT_TIMEOUT_MS });
  const channel = await manager.connection.createConfirmChannel();
  channel.on('error', () => {}); // The failing call throws the same error.
  let result;
  for (const [method, ...args] of calls) result = await channel[method](...args);
  await channel.waitForConfirms();
  await channel.close();
  return result;
}

/**
 * A failure is only a warning, since an application under inboxd can work without access to the broker.
 * @param {any} manager
 * @param {Call[]} calls
 * @returns {Promise<string | undefined>} the reason of a failure
 */
async function declare(manager, calls) {
  let cause;
  const remember = (/** @type {{err: unknown}} */ { err }) => (cause = err);
  manager.on('connectFailed', remember);
  try {
    if (calls.length !== 0) await callBroker(manager, calls);
    return undefined;
  } catch (error) {
    return describe(manager.isConnected() ? error : cause ?? error);
  } finally {
    manager.off('connectFailed', remember);
  }
}

module.exports = { TOPOLOGY_METHODS, callBroker, declarationsOf, declare, haveSameBroker, recordTopology, urisOf };
