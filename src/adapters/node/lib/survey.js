// SPDX-License-Identifier: MIT
// Loads an application for bin/init.js, without its lifecycle hooks and its writes, and describes it on descriptor 3.
'use strict';
const fs = require('node:fs');
const path = require('node:path');
const { Bootstrap, GOLEVELUP, requireNest } = require('./bootstrap.js');
const { haveSameBroker, urisOf } = require('./broker.js');
const { redirectClients } = require('./client.js');
const { findConnections, libraryOf } = require('./connections.js');
const { collectClients, describeApplication } = require('./description.js');
const { brokerTls, conninfoOf, urlForLibpq, watchCertificates } = require('./login.js');
const { before, load } = require('./nest.js');
const { describe, findPackage, logTrace, refuseToStart } = require('./process.js');
const { consumerFor, notesFor, shapeOf } = require('./proposal.js');
const { loginOf } = require('./redirect.js');

const DESCRIPTION_FD = 3;
const PROBE = 'SELECT 1 AS inboxd';
/** Lists the methods that do nothing here, by package and class. */
const DISABLED = [
  ['@nestjs/core', 'NestApplicationContext', 'callInitHook', 'callBootstrapHook'],
  ['typeorm', 'DataSource', 'synchronize', 'runMigrations', 'dropDatabase'],
  ['sequelize', 'Sequelize', 'sync'],
  [GOLEVELUP, 'AmqpConnection', 'init'],
];
/** @type {(client: unknown) => void} */
let onProbe = () => {};

function preventChanges() {
  for (const [name, type, ...methods] of DISABLED.filter(([name]) => findPackage(name))) {
    for (const method of methods) load(name)[type].prototype[method] = async () => [];
  }
  redirectClients(load('@nestjs/microservices').ClientRMQ, true);
  if (!findPackage('pg')) return;
  before(load('pg').Client.prototype, 'connect', client => {
    client.hasPasswordFunction = typeof client.password === 'function';
  });
  // A read-only session would make the start fail, so writes are skipped instead.
  before(load('pg').Client.prototype, 'query', (client, args) => {
    const text = args[0].text ?? args[0];
    if (text === PROBE) onProbe(client);
    if (/^\W*(select|show|set|table|with)\b/i.test(text) && !/\b(insert|update|delete|create)\s/i.test(text)) return;
    const callback = args.find(each => typeof each === 'function') ?? args[0].callback;
    args.splice(0, args.length, 'SELECT WHERE false', callback);
  });
}

/**
 * @param {unknown} connection
 * @returns {Promise<any>} the client of pg that runs its statements, if there is one
 */
function clientOf(connection) {
  return new Promise((resolve, reject) => {
    onProbe = resolve;
    libraryOf(connection)?.rows(connection, PROBE).then(() => resolve(undefined), reject);
  });
}

/**
 * Takes the login of DATABASE_URL, or else the only one that the connections have.
 * @param {import('./connections.js').Connection[]} all
 */
async function chooseDatabase(all) {
  const url = /^postgres(ql)?:/.test(process.env.DATABASE_URL ?? '') ? process.env.DATABASE_URL : undefined;
  const named = url && findPackage('pg') ? new (load('pg').Client)(url) : undefined;
  /** @type {any[]} */
  const clients = [];
  for (const [connection] of all) clients.push(await clientOf(connection));
  const isSame = (/** @type {any} */ a, /** @type {any} */ b) => a && b && loginOf(a) === loginOf(b);
  const logins = [...new Set(clients.filter(Boolean).map(loginOf))];
  if (named && clients.length !== 0 && clients.every(each => each && !isSame(each, named))) {
    refuseToStart(`DATABASE_URL names ${loginOf(named)}, but inboxd will set it to a login of the application ` +
      `(${logins.join(', ')}): give the other database another variable`);
  }
  if (!url && logins.length > 1) {
    refuseToStart(`the application logs in as ${logins.join(' and ')}: set DATABASE_URL to the one that is to go ` +
      'through inboxd');
  }
  const client = url ? clients.find(each => isSame(each, named)) ?? named : clients.find(Boolean);
  if (!client && !url) refuseToStart('found no connection to PostgreSQL: set DATABASE_URL for this command');
  const others = all.filter((_, i) => clients[i] && !isSame(clients[i], client));
  /** @type {string[]} */
  const notes = [];
  return {
    database: client ? conninfoOf(client, notes) : urlForLibpq(url ?? ''),
    connections: all.filter(each => !others.includes(each)),
    flags: [...(client ? [`--redirect=${loginOf(client)}`] : []), ...others.map(([, name]) => `--except=${name}`)],
    notes: [
      ...notes,
      ...(clients.length !== 0 && clients.every(Boolean) ? [] : ['Each driver other than pg must connect to ' +
        'process.env.DATABASE_URL, which inboxd sets.']),
    ],
  };
}

async function survey() {
  const variables = JSON.parse(process.argv.splice(1, 2)[1]);
  const [directory, commandLine] = [process.cwd(), process.argv.slice(1)];
  process.argv[1] = findPackage(path.resolve(commandLine[0])) ??
    refuseToStart(`there is no ${commandLine[0]}: build the application first`);
  requireNest();
  const bootstrap = new Bootstrap();
  preventChanges();
  watchCertificates();
  const clients = collectClients();
  const finished = bootstrap.finished();
  // The end of the main file may depend on a lifecycle hook.
  process.on('uncaughtException', error => bootstrap.servers.size !== 0 || fail(error));
  require('node:module').runMain();
  await finished;

  const all = [...bootstrap.servers.keys()].filter(server => bootstrap.find(server.queue) === server);
  if (urisOf(all[0].options).length === 0) refuseToStart('the option urls is empty: is a variable missing?');
  const servers = all.filter(server => haveSameBroker(server.options, all[0].options));
  const { database, connections, flags, notes } = await chooseDatabase(findConnections(bootstrap.providers()));
  const launcher = [process.execPath, ...process.execArgv, require.resolve('../bin/nestjs.js')];
  const options = { command: [...launcher, ...flags, ...commandLine], directory };
  // The adapter checks these connections at its start, so a handler without a statement needs no warning.
  const unprotected = connections.length !== 0 ? 'allow' : undefined;
  fs.writeFileSync(DESCRIPTION_FD, `${JSON.stringify({
    ...await describeApplication(bootstrap, servers[0], clients, connections),
    ...shapeOf(bootstrap, servers),
    broker: urisOf(servers[0].options),
    tls: urisOf(servers[0].options)[0].protocol === 'amqps:' && brokerTls(servers[0].options.socketOptions, notes),
    database,
    variables: { ...variables, DATABASE_URL: process.env.DATABASE_URL },
    consumers: servers.map(server => ({ ...consumerFor(server), unprotected, options })),
    notes: [...notesFor(bootstrap, [...launcher, '--no-consume', ...commandLine].join(' ')), ...notes],
  })}\n`);
  process.exit(0);
}

/** @param {unknown} error */
function fail(error) {
  logTrace(error);
  refuseToStart(`the application has failed: ${describe(error)}`);
}

survey().catch(fail);
