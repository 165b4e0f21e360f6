// SPDX-License-Identifier: MIT
// Records what Nest and its handlers do with one message, and derives the outcome.
'use strict';
const { Reject, Retry, outcomeOf } = require('./message.js');
const { logTrace } = require('./process.js');
const { finishStatements } = require('./statements.js');

/** @typedef {import('./message.js').Message} Message */

/** Lists the methods of amqplib's channel that are refused because they need a broker. */
const REFUSED = `assertQueue checkQueue deleteQueue purgeQueue bindQueue unbindQueue assertExchange checkExchange
  deleteExchange bindExchange unbindExchange consume cancel get prefetch recover close`.split(/\s+/);

/** Replaces amqplib's channel in a handler. */
class Channel {
  #message;

  /** @param {Message} message */
  constructor(message) {
    this.#message = message;
  }

  ack() {}

  ackAll() {}

  /**
   * @param {unknown} _message
   * @param {boolean} [_allUpTo]
   */
  nack(_message, _allUpTo, requeue = true) {
    this.#message.requireRunning('nack');
    this.#message.delivery.nack ??= { requeue };
  }

  nackAll(requeue = true) {
    this.nack(null, true, requeue);
  }

  /** @param {unknown} message */
  reject(message, requeue = true) {
    this.nack(message, false, requeue);
  }

  /**
   * @param {string} exchange
   * @param {string} routingKey
   * @param {Buffer} content
   * @param {Record<string, any>} [options]
   * @param {(error: null) => void} [confirm]
   */
  publish(exchange, routingKey, content, options, confirm) {
    const { CC, BCC, headers } = options ?? {};
    this.#message.publish(routingKey, content, {
      ...options,
      exchange,
      // A message that is republished with the incoming id gets a new id, or it would be dropped as a duplicate.
      messageId: options?.messageId === this.#message.properties.messageId ? undefined : options?.messageId,
      deliveryMode: undefined, // The message is always persistent.
      headers: CC || BCC ? { ...headers, CC: CC && [CC].flat(), BCC: BCC && [BCC].flat() } : headers,
      answer: exchange === '' && routingKey === this.#message.properties.replyTo,
    });
    confirm?.(null);
    return true;
  }

  /**
   * @param {string} queue
   * @param {Buffer} content
   * @param {Record<string, any>} [options]
   * @param {(error: null) => void} [confirm]
   */
  sendToQueue(queue, content, options, confirm) {
    return this.publish('', queue, content, options, confirm);
  }

  async waitForConfirms() {}

  static {
    for (const name of REFUSED) {
      /** @type {any} */ (this.prototype)[name] = /** @this {Channel} */ function () {
        throw this.#message.refuse(`channel.${name} is not available in a handler under inboxd`);
      };
    }
  }
}

class Delivery {
  /** @type {Promise<unknown>[]} Each promise stands for an unfinished stream, and is never rejected. */
  pending = [];
  /** @type {{content: Buffer, options: Record<string, unknown>}[]} */
  replies = [];
  hasErrorReply = false;
  /** @type {{requeue: boolean} | undefined} */
  nack;
  /** @type {unknown} Holds what the handler threw, before a filter turned it into "Internal server error". */
  exception;
  /** @type {{error: unknown} | undefined} Holds the error that has reached Nest's transport. */
  failure;

  /** @param {Message} message */
  constructor(message) {
    this.message = message;
    this.channel = new Channel(message);
    message.delivery = this;
  }

  /** @param {Promise<unknown>} work */
  track(work) {
    this.pending.push(work.catch(error => (this.failure ??= { error })));
  }

  /**
   * Waits for all work, and throws if the message has failed.
   * @param {boolean} storesReply
   * @returns {Promise<string | undefined>} the result
   */
  async conclude(storesReply) {
    while (this.pending.length !== 0) await this.pending.shift();
    await finishStatements(); // The callback of a statement may still call nack.
    const { message, nack, replies } = this;
    const cause = this.exception ?? this.failure?.error;
    if (outcomeOf(cause) && (this.failure || this.hasErrorReply)) throw cause;
    if (nack?.requeue) throw new Retry('the handler has called nack or reject, with requeue', { cause });
    if (nack && replies.length === 0) throw new Reject('nack or reject was called without requeue', { cause });
    const isAnswered = this.hasErrorReply && replies.length !== 0;
    if (!isAnswered && (this.failure || this.hasErrorReply)) throw cause ?? new Error('the request has failed');
    if (isAnswered || nack) {
      logTrace(cause);
      message.warning = `a request has failed${cause instanceof Error ? ` with ${cause.constructor.name}` : ''}, ` +
        'and its sender got the answer';
    }
    if (storesReply) return this.#storeReply();
    const orderKey = replies.length > 1 ? message.properties.correlationId ?? message.idempotencyKey : undefined;
    for (const { content, options } of replies) {
      this.channel.sendToQueue(String(message.properties.replyTo), content, { ...options, orderKey });
    }
    return undefined;
  }

  #storeReply() {
    const [reply, second] = this.replies;
    if (second || Object.keys(reply?.options ?? {}).some(name => name !== 'correlationId')) {
      throw new Reject('a reply with several values or with options cannot be stored: remove "reply: true"');
    }
    return reply?.content.toString();
  }
}

module.exports = { Delivery };
