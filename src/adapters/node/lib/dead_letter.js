// SPDX-License-Identifier: MIT
// Does for a rejected message what RabbitMQ would do.  inboxd acknowledges each message, so the broker sees no nack.
'use strict';

/** @typedef {import('./message.js').Message} Message */
/** @typedef {{queue: string, reason: string, count: number}} Death */

// RabbitMQ 4 replaces an x-death that a client has published, so a second header keeps the history.
const HISTORY = 'inboxd-deaths';

/** @param {any} server */
function queueRules({ queue, queueOptions }) {
  const given = queueOptions.arguments ?? {};
  return {
    queue,
    exchange: queueOptions.deadLetterExchange ?? given['x-dead-letter-exchange'],
    routingKey: queueOptions.deadLetterRoutingKey ?? given['x-dead-letter-routing-key'],
    isQuorum: given['x-queue-type'] === 'quorum',
    deliveryLimit: given['x-delivery-limit'] >= 0 ? given['x-delivery-limit'] : Infinity,
  };
}

/**
 * @param {unknown} header
 * @returns {Death[]}
 */
const deathsIn = header => (Array.isArray(header) ? header.filter(death => death?.count > 0) : []);

/** @param {Death} a */
const sameAs = a => (/** @type {Death} */ b) => a.queue === b.queue && a.reason === b.reason;

/**
 * @param {Death[]} newer
 * @param {Death[]} older
 */
function addDeaths(newer, older) {
  return [...newer.map(death => ({ ...death, count: death.count + (older.find(sameAs(death))?.count ?? 0) })),
    ...older.filter(death => !newer.some(sameAs(death)))];
}

/**
 * @param {Message} message
 * @param {ReturnType<typeof queueRules>} rules
 * @returns {Record<string, any>} the headers, with the counts that the broker would have set
 */
function countedHeaders(message, rules) {
  const { [HISTORY]: header, ...headers } = message.headers;
  const [history, deaths] = [deathsIn(header), deathsIn(headers['x-death'])];
  if (history.length !== 0 && !deaths.some(sameAs(history[0]))) headers['x-death'] = addDeaths(deaths, history);
  if (rules.isQuorum && message.attempt > 1) {
    headers['x-delivery-count'] = (headers['x-delivery-count'] ?? 0) + message.attempt - 1;
  }
  return headers;
}

/**
 * @param {Message} message
 * @param {ReturnType<typeof queueRules>} rules
 * @param {string} reason
 * @returns {[exchange: string, routingKey: string, content: Buffer, options: Record<string, unknown>]}
 */
function deadLetter(message, rules, reason) {
  const { exchange, routingKey, properties } = message;
  const { queue } = rules;
  const headers = countedHeaders(message, rules);
  const death = {
    count: 1, reason, queue, exchange, 'routing-keys': [routingKey], 'original-expiration': properties.expiration,
    time: { '!': 'timestamp', value: Math.floor(Date.now() / 1000) },
  };
  headers['x-death'] = headers[HISTORY] = addDeaths([death], deathsIn(headers['x-death']));
  for (const [name, value] of Object.entries({ reason, queue, exchange })) {
    headers[`x-first-death-${name}`] ??= value;
    headers[`x-last-death-${name}`] = value;
  }
  delete headers['x-delivery-count'];
  if (rules.routingKey !== undefined) delete headers.CC;
  return [rules.exchange, rules.routingKey ?? routingKey, message.body,
    { ...properties, expiration: undefined, userId: undefined, headers, mandatory: true }];
}

module.exports = { countedHeaders, deadLetter, queueRules };
