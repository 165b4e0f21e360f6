// SPDX-License-Identifier: MIT
// Connects the package pg through inboxd in an application that does not read DATABASE_URL.
'use strict';
const { before, load } = require('./nest.js');

/** @param {{host: string, port: unknown, database: string}} client */
const addressOf = ({ host, port, database }) => `${host}:${port}/${database}`;

/** @param {string} address has the form HOST:PORT/DATABASE */
function redirectDatabase(address) {
  // The variables are read before a file .env can replace them.
  const { DATABASE_URL, PGHOST, PGPORT } = process.env;
  const { Client } = load('pg');
  const { host, port, user, password, database } = new Client(DATABASE_URL);
  before(Client.prototype, 'connect', client => {
    // A client without a port of its own has taken that of inboxd from PGPORT.
    const hasOurPort = PGHOST?.includes('/inboxd-exec-') && String(client.port) === PGPORT;
    const expected = hasOurPort ? address.replace(/:\d+\//, `:${PGPORT}/`) : address;
    // A client with the address of inboxd may still want to verify the server's certificate.
    const own = [addressOf({ host, port, database }), hasOurPort && client.ssl && `${PGHOST}:${PGPORT}/${database}`];
    if (![expected, ...own].includes(addressOf(client))) return;
    for (const each of [client, client.connectionParameters]) {
      Object.assign(each, { host, port, user, password, database, ssl: false });
    }
    client.connection.ssl = false;
  });
}

module.exports = { addressOf, redirectDatabase };
