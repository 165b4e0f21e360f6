// SPDX-License-Identifier: MIT
// Defines a message with the requests of its handler, and the exceptions Retry, Wait and Reject.
'use strict';
const { readProperties, readValue, writeProperties } = require('./amqp.js');
const { shared, writeLine } = require('./process.js');
const { finishStatements } = require('./statements.js');
const { flushSafely } = require('./transactions.js');

const EX_TEMPFAIL = 75;
// A symbol replaces `instanceof`, because the exception may come from another copy of this package.
const OUTCOME = Symbol.for('inboxd.outcome');

class Retry extends Error {
  name = 'Retry';
  [OUTCOME] = 'retry';

  /** @param {{delayMs?: number, cause?: unknown}} options */
  constructor(reason = 'the handler has asked for a retry', options = {}) {
    super(reason, options);
    this.delayMs = options.delayMs;
  }
}

class Wait extends Error {
  name = 'Wait';
  [OUTCOME] = 'wait';
}

class Reject extends Error {
  name = 'Reject';
  [OUTCOME] = 'reject';

  /** @param {{cause?: unknown}} options */
  constructor(reason = 'the handler has rejected the message', options = {}) {
    super(reason, options);
  }
}

/**
 * @param {any} error
 * @returns {'retry' | 'reject' | 'wait' | undefined}
 */
function outcomeOf(error) {
  return error?.[OUTCOME];
}

/** @typedef {import('../index.js').Message} PublicMessage */
/** @implements {PublicMessage} */
class Message {
  /** @type {object[]} */
  outbox = [];
  /** @type {(() => unknown)[]} */
  hooks = [];
  /** @type {string | undefined} */
  warning;
  /** @type {Reject | undefined} A refused call fails the message even if the handler catches the error. */
  refusal;
  /** @type {any} Holds a framework's own state for the message. */
  delivery;
  isRunning = false;
  /** If true, a failure is the handler's own, and does not count for the circuit breaker. */
  isOwnFailure = false;
  /** @type {Promise<unknown>[]} */
  #pending = [];
  #hasOutbox;

  /**
   * @param {any} line
   * @param {boolean} hasOutbox
   */
  constructor(line, hasOutbox) {
    const { message } = line;
    this.#hasOutbox = hasOutbox;
    this.key = line.key;
    this.idempotencyKey = line.idempotency_key;
    this.attempt = line.attempt;
    this.isBatched = line.batched ?? false;
    this.isWithheld = line.withheld ?? false;
    this.hasRealCommits = line.commit === 'real';
    this.traceparent = line.traceparent;
    this.exchange = message.exchange ?? '';
    this.routingKey = message.routing_key ?? '';
    this.redelivered = message.redelivered ?? false;
    this.properties = readProperties(message.properties ?? {});
    this.headers = readValue(message.headers ?? {});
    this.body = 'body_base64' in message ? Buffer.from(message.body_base64, 'base64') : Buffer.from(message.body ?? '');
  }

  text() {
    return this.body.toString();
  }

  json() {
    try {
      return JSON.parse(this.text());
    } catch {
      throw new Reject('the body is not JSON'); // The error of JSON.parse would quote the body.
    }
  }

  /**
   * @param {string} routingKey
   * @param {unknown} body
   * @param {import('../index.js').PublishOptions} options
   * @param {object} [afterRollback] makes the message outlast a rollback: see after_rollback in docs/protocol.md
   */
  publish(routingKey, body, options = {}, afterRollback = undefined) {
    this.requireRunning('publish');
    if (!this.#hasOutbox) throw this.refuse('publish needs "outbox: true" in the consumer');
    const properties = writeProperties(options);
    if (options.delayMs) properties.delay = `${Math.ceil(options.delayMs)} milliseconds`;
    if (options.answer) properties.answer = true;
    if (typeof options.mandatory === 'boolean') properties.mandatory = options.mandatory;
    const head = {
      exchange: options.exchange, routing_key: routingKey, order_key: options.orderKey, properties,
      after_rollback: afterRollback,
    };
    if (body instanceof Uint8Array) {
      this.outbox.push({ ...head, body_base64: Buffer.from(body).toString('base64') });
    } else if (typeof body === 'string') {
      this.outbox.push({ ...head, body });
    } else {
      properties.content_type ??= 'application/json';
      this.outbox.push({ ...head, body: JSON.stringify(body) });
    }
    if (this.hasRealCommits) flushSafely(this);
  }

  /** Under `commit: real`, sends what has been published so far. */
  flush() {
    if (!this.hasRealCommits || this.outbox.length === 0) return;
    writeLine(JSON.stringify({ inboxd: 'publish', publish: this.outbox.splice(0) }));
  }

  /** Returns when inboxd has recorded that the message must not run again after an interruption. */
  async acknowledge() {
    writeLine(JSON.stringify({ inboxd: 'acknowledge', wait: true }));
    if ((await shared.lines?.next())?.done) process.exit(EX_TEMPFAIL);
  }

  /** @param {() => unknown} hook */
  afterCommit(hook) {
    this.requireRunning('afterCommit');
    this.hooks.push(hook);
  }

  /**
   * Keeps the message running until a promise is fulfilled or rejected.
   * @template T
   * @param {T} work
   */
  waitFor(work) {
    if (work instanceof Promise) this.#pending.push(work.catch(() => {}));
    return work;
  }

  get hasWork() {
    return this.#pending.length !== 0;
  }

  async finishWork() {
    do {
      for (; this.#pending.length !== 0; this.#pending.shift()) await this.#pending[0];
      await finishStatements();
    } while (this.#pending.length !== 0);
  }

  /** @param {string} reason */
  refuse(reason) {
    return (this.refusal ??= new Reject(reason));
  }

  /** @param {string} call */
  requireRunning(call) {
    if (this.isRunning) return;
    shared.warning = `${call} was called after its message was done, and has failed: await it in the handler`;
    throw new Error(shared.warning);
  }
}

exports.Message = Message;
exports.Reject = Reject;
exports.Retry = Retry;
exports.Wait = Wait;
exports.outcomeOf = outcomeOf;
