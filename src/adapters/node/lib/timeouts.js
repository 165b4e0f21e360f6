// SPDX-License-Identifier: MIT
// Sets and cancels timeouts through the application's connection: see docs/scheduling.md.
'use strict';
const { writeProperties } = require('./amqp.js');
const { Reject } = require('./message.js');

/** @typedef {import('../index.js').Timeouts} PublicTimeouts */
/** @implements {PublicTimeouts} */
class Timeouts {
  #connection;
  /** @type {string} */
  #schema;
  /** @type {boolean} */
  #hasOutbox;

  /**
   * @param {import('../index.js').Queryable} connection
   * @param {{schema?: string}} options
   */
  constructor(connection, { schema } = {}) {
    const consumer = JSON.parse(process.env.INBOXD_CONSUMER ?? '{}');
    this.#connection = connection;
    this.#schema = schema ?? consumer.schema ?? 'messaging';
    this.#hasOutbox = consumer.outbox ?? true;
  }

  /**
   * @param {string} name
   * @param {string} routingKey
   * @param {unknown} body
   * @param {import('../index.js').TimeoutOptions} options
   */
  async set(name, routingKey, body, options) {
    if (!this.#hasOutbox) throw new Reject('a timeout needs "outbox: true" in the consumer');
    const properties = writeProperties(options);
    properties.mandatory = options.mandatory ?? undefined;
    const isRaw = body instanceof Uint8Array || typeof body === 'string';
    if (!isRaw) properties.content_type ??= 'application/json';
    return this.#call('set_timeout($1, $2, $3, $4, $5::pg_catalog.bytea, $6, $7, $8)', [
      name, `${Math.ceil(options.delayMs)} milliseconds`, options.exchange ?? '', routingKey,
      Buffer.from(isRaw ? body : JSON.stringify(body)), JSON.stringify(properties), options.broker ?? null,
      options.orderKey ?? null,
    ]);
  }

  /** @param {string} name */
  cancel(name) {
    return this.#call('cancel_timeout($1)', [name]);
  }

  /**
   * The answer is a row or none, because the form of a row depends on the connection's settings.
   * @param {string} call
   * @param {unknown[]} values
   */
  async #call(call, values) {
    const result = await this.#connection.query(`SELECT 1 AS was_waiting WHERE ${this.#schema}.${call}`, values);
    return (result.rows ?? result).length === 1;
  }
}

module.exports = { Timeouts };
