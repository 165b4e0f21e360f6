// SPDX-License-Identifier: MIT
// Replaces amqplib's channel in a handler.
'use strict';
const { TOPOLOGY_METHODS, callBroker } = require('./broker.js');
const { shared } = require('./process.js');
const { context, currentMessage } = require('./serve.js');

class Channel {
  #delivery;

  /** @param {import('./delivery.js').Delivery} delivery */
  constructor(delivery) {
    this.#delivery = delivery;
  }

  /** An application may keep the channel of an earlier message. */
  get #current() {
    return /** @type {import('./delivery.js').Delivery} */ (currentMessage()?.delivery ?? this.#delivery);
  }

  /**
   * @param {any} raw
   * @param {import('./delivery.js').Verdict} verdict
   */
  #settle(raw, verdict) {
    const { delivery } = this.#delivery.service;
    if (delivery?.message.isRunning && delivery.tag === (raw?.fields?.deliveryTag ?? this.#current.tag)) {
      delivery.settle(verdict);
    } else {
      shared.warning = 'ack or nack was called after its message had ended, and has no effect: await it in the handler';
    }
  }

  /** @param {import('./broker.js').Call} call */
  #callBroker(...call) {
    return context.run(undefined, () => callBroker(this.#delivery.service.server.server, [call]));
  }

  /** @param {unknown} raw */
  ack(raw) {
    this.#settle(raw, 'ack');
  }

  ackAll() {
    this.ack(null);
  }

  /**
   * @param {unknown} raw
   * @param {boolean} [_allUpTo]
   */
  nack(raw, _allUpTo, requeue = true) {
    this.#settle(raw, requeue ? 'requeue' : 'reject');
  }

  nackAll(requeue = true) {
    this.nack(null, true, requeue);
  }

  /** @param {unknown} raw */
  reject(raw, requeue = true) {
    this.nack(raw, false, requeue);
  }

  /**
   * @param {string} exchange
   * @param {string} routingKey
   * @param {Buffer} content
   * @param {Record<string, any>} [options]
   * @param {(error: unknown) => void} [confirm]
   */
  publish(exchange, routingKey, content, options, confirm) {
    const { message } = this.#current;
    if (message.hasRealCommits && !message.isRunning) {
      shared.warning = 'channel.publish was called after its handler, and bypassed the outbox: await it in the handler';
      this.#callBroker('publish', exchange, routingKey, content, options).then(() => confirm?.(null), confirm);
    } else {
      this.#current.publish(exchange, routingKey, content, options);
      confirm?.(null);
    }
    return true;
  }

  /**
   * @param {string} queue
   * @param {Buffer} content
   * @param {Record<string, any>} [options]
   * @param {(error: unknown) => void} [confirm]
   */
  sendToQueue(queue, content, options, confirm) {
    return this.publish('', queue, content, options, confirm);
  }

  async waitForConfirms() {}

  async prefetch() {}

  static {
    const prototype = /** @type {any} */ (this.prototype);
    for (const name of TOPOLOGY_METHODS) {
      prototype[name] = /** @this {Channel} */ function (/** @type {unknown[]} */ ...args) {
        const delivery = this.#current;
        if (!delivery.message.hasRealCommits) throw delivery.message.refuse(`channel.${name} needs "commit: real"`);
        return delivery.inOrder(() => this.#callBroker(name, ...args));
      };
    }
    for (const name of ['consume', 'cancel', 'get', 'recover', 'close']) {
      prototype[name] = /** @this {Channel} */ function () {
        throw this.#current.message.refuse(`channel.${name} is not available in a handler under inboxd`);
      };
    }
  }
}

exports.Channel = Channel;
