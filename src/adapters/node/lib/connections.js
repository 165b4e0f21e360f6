// SPDX-License-Identifier: MIT
// Finds the database connections among the providers of a Nest application, and checks that they go through inboxd.
'use strict';
const { checkConnection } = require('./serve.js');

/**
 * Libraries are recognised by their shape, so that none of them has to be loaded.
 * @type {{
 *   name: string, setting: string, is: (o: any) => unknown, rows: (o: any, query: string) => Promise<any[]>,
 *   tables?: (o: any) => {schema?: string, tableName: string}[],
 * }[]}
 */
const LIBRARIES = [{
  name: 'TypeORM', setting: 'url',
  is: o => o['@instanceof'] === Symbol.for('DataSource'),
  rows: (o, query) => o.query(query),
  tables: o => o.entityMetadatas.filter((/** @type {any} */ entity) => entity.tableType !== 'view'),
}, {
  name: 'Sequelize', setting: 'uri',
  is: o => o.getDialect && o.connectionManager,
  rows: (o, query) => o.query(query, { type: 'SELECT', useMaster: true, logging: false }),
  tables: o => Object.values(o.models).map(model => ({ schema: model._schema, tableName: model.tableName })),
}, {
  name: 'Prisma', setting: 'url or connectionString',
  is: o => o.$queryRawUnsafe,
  rows: (o, query) => o.$queryRawUnsafe(query),
}, {
  name: 'Knex', setting: 'connection',
  is: o => typeof o === 'function' && o.raw && o.client?.driverName,
  rows: async (o, query) => (await o.raw(query)).rows,
}, {
  name: 'MikroORM', setting: 'clientUrl',
  is: o => o.em?.getConnection && o.config && o.isConnected,
  rows: (o, query) => o.em.getConnection('write').execute(query),
}, {
  name: 'pg', setting: 'connectionString',
  is: o => o.query && (typeof o.idleCount === 'number' || o.connectionParameters),
  rows: async (o, query) => (await o.query(query)).rows,
}];

const NO_CONNECTION = `no provider has a connection of ${LIBRARIES.map(library => library.name).join(', ')}`;

/** @typedef {[connection: unknown, provider: string]} Connection The provider is or holds the connection. */

/** @param {unknown} object */
function libraryOf(object) {
  try {
    // A Proxy that returns a value for every property would look like a database connection.
    if (!object || /** @type {any} */ (object).inboxdHasNoSuchMember) return undefined;
    return LIBRARIES.find(library => library.is(object));
  } catch {
    return undefined; // Some proxies throw when they are used outside a request.
  }
}

/**
 * @param {any[]} providers
 * @returns {Connection[]}
 */
function findConnections(providers) {
  const found = new Map();
  const add = (/** @type {unknown} */ object, /** @type {string | symbol} */ name) => {
    if (!found.has(object) && libraryOf(object)) found.set(object, typeof name === 'symbol' ? name.description : name);
  };
  for (const { instance, name } of providers) add(instance, name);
  for (const { instance, name } of providers.filter(provider => !found.has(provider.instance))) {
    for (const { value } of Object.values(Object.getOwnPropertyDescriptors(instance))) add(value, name);
  }
  return [...found];
}

/** @param {Connection[]} connections */
async function checkConnections(connections) {
  for (const [connection, name] of connections) {
    const library = libraryOf(connection);
    await checkConnection(`the connection ${name} of ${library?.name}`,
      async query => Object.values((await library?.rows(connection, query))?.[0])[0],
      `set its ${library?.setting} to process.env.DATABASE_URL` +
        (connections.length > 1 ? `, or pass --except=${name} if it is another database` : ''));
  }
}

module.exports = { NO_CONNECTION, checkConnections, findConnections, libraryOf };
