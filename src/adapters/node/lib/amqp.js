// SPDX-License-Identifier: MIT
// Converts properties and headers between the JSON of inboxd and the formats of amqplib.
'use strict';

const PROPERTIES = Object.entries({
  contentType: 'content_type', contentEncoding: 'content_encoding', deliveryMode: 'delivery_mode',
  priority: 'priority', correlationId: 'correlation_id', replyTo: 'reply_to', expiration: 'expiration',
  messageId: 'message_id', timestamp: 'timestamp', type: 'type', userId: 'user_id', appId: 'app_id',
});

/** @type {Record<string, string>} Maps amqplib's aliases of types to inboxd's names. */
const TYPES = { byte: 'int8', short: 'int16', int: 'int32', long: 'int64', boolean: 'bool', float64: 'double' };

/**
 * @param {object} table
 * @param {(value: any) => unknown} convert
 */
function mapTable(table, convert) {
  return Object.fromEntries(Object.entries(table).map(([name, value]) => [name, convert(value)]));
}

/**
 * @param {any} value
 * @returns {any}
 */
function readValue(value) {
  if (value === null || typeof value !== 'object') return value;
  if (Array.isArray(value)) return value.map(readValue);
  const { $type: type, $value: content } = value;
  if (type === undefined || type === 'table') return mapTable(type ? content : value, readValue);
  if (type === 'string-base64') return Buffer.from(content, 'base64').toString();
  if (type.endsWith('base64')) return Buffer.from(content, 'base64');
  if (type === 'timestamp') return { '!': type, value: content };
  return typeof content === 'string' ? Number(content.replace('inf', 'Infinity')) : content;
}

/**
 * @param {any} value
 * @returns {unknown}
 */
function writeValue(value) {
  if (typeof value === 'string' && value.includes('\0')) { // jsonb cannot store NUL.
    return { $type: 'string-base64', $value: Buffer.from(value).toString('base64') };
  }
  // Some clients read a 64-bit integer as unsigned.
  if (Number.isInteger(value) && value < 0 && value >= -(2 ** 31)) return { $type: 'int32', $value: value };
  if (typeof value === 'bigint') return { $type: 'int64', $value: String(value) };
  if (value === null || typeof value !== 'object' || value instanceof Date) return value;
  if (Array.isArray(value)) return value.map(writeValue);
  if (value instanceof Uint8Array) return { $type: 'base64', $value: Buffer.from(value).toString('base64') };
  const type = value['!'];
  if (type === 'decimal') {
    return { $type: type, $value: (value.value.digits / 10 ** value.value.places).toFixed(value.value.places) };
  }
  if (type !== undefined) return { $type: TYPES[type] ?? type, $value: String(value.value) };
  const table = mapTable(value, writeValue);
  return '$type' in table ? { $type: 'table', $value: table } : table;
}

/**
 * @param {Record<string, unknown>} json
 * @returns {import('../index.js').Properties}
 */
function readProperties(json) {
  /** @type {Record<string, unknown>} */
  const properties = {};
  for (const [name, inJson] of PROPERTIES) if (inJson in json) properties[name] = json[inJson];
  return properties;
}

/** @param {Record<string, any>} options */
function writeProperties(options) {
  /** @type {Record<string, unknown>} */
  const json = {};
  for (const [name, inJson] of PROPERTIES) json[inJson] = options[name] ?? undefined;
  json.expiration = options.expiration?.toString();
  json.headers = writeValue(options.headers ?? undefined);
  return json;
}

module.exports = { readProperties, readValue, writeProperties };
