// SPDX-License-Identifier: MIT
// Records what Nest and its handlers do with one message, and derives the outcome.
'use strict';
const { createHash, randomUUID } = require('node:crypto');
const { Channel } = require('./channel.js');
const { countedHeaders, deadLetter } = require('./dead_letter.js');
const { Reject, Retry, outcomeOf } = require('./message.js');
const { describe, logTrace, writeLine } = require('./process.js');

/** @typedef {'ack' | 'requeue' | 'reject'} Verdict */

const FIRST_ACK_WAIT_MS = 250;

function collectGarbage() {
  require('node:v8').setFlagsFromString('--expose-gc');
  require('node:vm').runInNewContext('gc()');
}

class Delivery {
  /** @type {{content: Buffer, options: Record<string, unknown>}[]} */
  replies = [];
  hasErrorReply = false;
  /** @type {string | undefined} Holds the pattern of an event. */
  pattern;
  /** @type {unknown} Holds what the handler threw, before a filter turned it into "Internal server error". */
  exception;
  /** @type {{error: unknown} | undefined} Holds the error that has reached Nest's transport. */
  failure;
  /** @type {Verdict | undefined} */
  #verdict;
  /** @type {(() => void) | undefined} */
  #wake;
  /** @type {object | undefined} Holds the part of amqplib's message that ack needs. */
  #fields;
  /** @type {Promise<unknown> | undefined} */
  #lastCall;
  #mayKeepId;
  /** @type {string | undefined} */
  #derivedId;
  /** @type {Map<string, number>} */
  #eventCounts = new Map();

  /**
   * @param {import('./message.js').Message} message
   * @param {import('./server.js').Service} service
   * @param {number} tag
   */
  constructor(message, service, tag) {
    this.message = message;
    this.service = service;
    this.tag = tag;
    this.channel = new Channel(this);
    message.delivery = this;
    // inboxd recognises one direct resend.  A second one, or a message that returns to an earlier consumer, would be
    // dropped as a duplicate if it kept the incoming id.
    const { name } = service.consumer;
    this.#mayKeepId = message.hasRealCommits && (message.headers['inboxd-consumer'] ?? name) === name;
  }

  get #hasFailed() {
    return this.failure !== undefined || this.hasErrorReply;
  }

  /** Returns the message in the form of amqplib. */
  raw() {
    const { attempt, body, exchange, properties, redelivered, routingKey } = this.message;
    const consumerTag = this.service.server.options.consumerTag ?? 'inboxd';
    this.#fields = {
      consumerTag, deliveryTag: this.tag, redelivered: redelivered || attempt > 1, exchange, routingKey,
    };
    const headers = countedHeaders(this.message, this.service.rules);
    return { content: body, fields: this.#fields, properties: { ...properties, headers } };
  }

  /** @param {unknown} error */
  fail = error => {
    this.failure ??= { error };
  };

  /** @param {Verdict} verdict */
  settle(verdict) {
    if (!this.#verdict && verdict === 'ack' && this.service.needsAck) setImmediate(() => this.#reportEarlyAck());
    if (!this.#verdict || this.#verdict === 'ack') this.#verdict = verdict;
    this.#wake?.();
  }

  /** Most handlers acknowledge as their last step, which inboxd need not record. */
  #reportEarlyAck() {
    const { hasRealCommits, hasWork, isRunning } = this.message;
    if (hasRealCommits && isRunning && hasWork) writeLine(JSON.stringify({ inboxd: 'acknowledge' }));
  }

  /**
   * Runs the calls of a channel one after the other, as amqplib does when the application does not await them.
   * @param {() => unknown} call
   */
  inOrder(call) {
    const result = (this.#lastCall = Promise.resolve(this.#lastCall).then(call, call));
    this.message.waitFor(result.finally(() => this.#lastCall === result && (this.#lastCall = undefined)));
    return result;
  }

  /**
   * The outbox numbers all events of an attempt.  Under `commit: real`, "paid" would then get the id that "declined"
   * had in the attempt before.  So each kind of event is numbered by itself.
   * @param {unknown[]} kind
   */
  idFor(...kind) {
    const { hasRealCommits, idempotencyKey } = this.message;
    if (!hasRealCommits || !idempotencyKey) return undefined;
    const name = JSON.stringify(kind);
    const number = (this.#eventCounts.get(name) ?? 0) + 1;
    this.#eventCounts.set(name, number);
    this.#derivedId = createHash('sha256').update(`${idempotencyKey} ${name} ${number}`).digest('hex').slice(0, 32);
    return this.#derivedId;
  }

  /**
   * @param {string} exchange
   * @param {string} routingKey
   * @param {Buffer} content
   * @param {Record<string, any>} [options] of amqplib
   */
  publish(exchange, routingKey, content, options) {
    const { CC, BCC, headers, mandatory } = options ?? {};
    const { message } = this;
    let messageId = options?.messageId;
    if (messageId === message.properties.messageId) {
      if (!this.#mayKeepId) messageId = undefined;
      this.#mayKeepId = false;
    }
    const spare = messageId !== undefined && messageId === this.#derivedId ? { message_id: randomUUID() } : {};
    const send = () => message.publish(routingKey, content, {
      ...options,
      exchange,
      messageId,
      mandatory: Boolean(mandatory),
      deliveryMode: undefined, // The message is always persistent.
      headers: CC || BCC ? { ...headers, CC: CC && [CC].flat(), BCC: BCC && [BCC].flat() } : headers,
      answer: exchange === '' && routingKey === message.properties.replyTo,
    }, spare);
    if (this.#lastCall) this.inOrder(send).catch(this.fail);
    else send();
  }

  /**
   * @param {Buffer} content
   * @param {Record<string, unknown>} options
   * @param {boolean} isLast
   */
  reply(content, options, isLast) {
    const { properties: { correlationId, replyTo }, idempotencyKey } = this.message;
    if (!replyTo) return;
    const isOnly = this.replies.push({ content, options }) === 1 && isLast;
    if (this.service.consumer.reply) return;
    this.publish('', replyTo, content, { ...options, orderKey: isOnly ? undefined : correlationId ?? idempotencyKey });
  }

  /**
   * Waits for all work, and throws if the message has failed.
   * @returns {Promise<string | undefined>} the result
   */
  async conclude() {
    const { message, service } = this;
    await message.finishWork();
    const isDecided = this.#verdict || message.refusal || (this.#hasFailed && !message.hasRealCommits);
    if (service.needsAck && !isDecided) {
      await this.#waitForVerdict();
      await message.finishWork();
    }
    if (message.refusal) throw message.refusal;
    message.isOwnFailure = true;
    this.#judge();
    return service.consumer.reply ? this.#storeReply() : undefined;
  }

  /** Tells a late ack from a withheld one.  No ack can come when the application has dropped the message object. */
  async #waitForVerdict() {
    const fields = new WeakRef(this.#fields ?? {});
    // A stack trace can refer to the message, too.  After a failure it must be kept, so the wait is short.
    if (!this.#hasFailed) this.#fields = this.exception = undefined;
    for (let ms = FIRST_ACK_WAIT_MS; ; ms *= 2) {
      let timer;
      await new Promise(resolve => {
        this.#wake = () => resolve(undefined);
        timer = setTimeout(this.#wake, ms);
      });
      clearTimeout(timer);
      if (this.#verdict || this.#hasFailed) return;
      collectGarbage();
      if (!fields.deref()) return;
    }
  }

  #judge() {
    const { message, service: { needsAck, rules, server } } = this;
    const verdict = this.#verdict ?? (needsAck ? 'withheld' : 'ack');
    const hasFailed = this.#hasFailed;
    if (verdict === 'ack' && !hasFailed) return;
    const isReal = message.hasRealCommits;
    const cause = this.exception ?? this.failure?.error;
    const isAnswered = this.replies.length !== 0 && (this.hasErrorReply || verdict === 'reject');
    if (hasFailed && outcomeOf(cause)) throw cause;
    const isAtLimit = verdict === 'requeue' && message.attempt > rules.deliveryLimit;
    const hasDeadLetters = isReal && needsAck && rules.exchange !== undefined && !message.isWithheld;
    if (hasDeadLetters && (verdict === 'reject' || isAtLimit)) {
      this.publish(...deadLetter(message, rules, isAtLimit ? 'delivery_limit' : 'rejected'));
    } else if (verdict === 'requeue') {
      throw new Retry('the handler has called nack or reject, with requeue', { cause });
    } else if (verdict === 'withheld' && (isReal || !hasFailed)) {
      // Nest repeats it only after a reconnect, so this is no request to repeat its commits.
      throw cause instanceof Error ? cause : new Error('the handler has not called ack, and noAck is false');
    } else if (isAnswered) {
      logTrace(cause);
      message.warning = `a request has failed${cause instanceof Error ? ` with ${cause.constructor.name}` : ''}, ` +
        'and its sender got the error as a reply';
    } else if (this.pattern !== undefined && !server.getHandlerByPattern(this.pattern)) {
      // A subscriber of an exchange often gets events that are meant for others.
      if (!isReal || message.exchange === '') throw new Reject("no handler has the message's pattern");
    } else if (verdict === 'reject') {
      throw new Reject('nack or reject was called without requeue', { cause });
    } else {
      // Nest never repeats an acknowledged message, so only a rollback makes a retry safe.
      throw isReal ? new Reject(describe(cause), { cause }) : cause ?? new Error('the request has failed');
    }
  }

  #storeReply() {
    const [reply, second] = this.replies;
    if (second || Object.keys(reply?.options ?? {}).some(name => name !== 'correlationId')) {
      throw new Reject('a reply with several values or with options cannot be stored: remove "reply: true"');
    }
    return reply?.content.toString();
  }
}

exports.Delivery = Delivery;
