// SPDX-License-Identifier: MIT
// Connects the package pg through inboxd in an application that does not read DATABASE_URL.
'use strict';
const { before, load } = require('./nest.js');
const { refuseToStart } = require('./process.js');

/** @param {{host: string, port: unknown, database: string}} client */
const addressOf = ({ host, port, database }) => `${host}:${port}/${database}`;
/** @param {{user: string, host: string, port: unknown, database: string}} client */
const loginOf = client => `${client.user}@${addressOf(client)}`;

/** @param {string} login has the form [USER@]HOST:PORT/DATABASE */
function redirectDatabase(login) {
  // The variables are read before a file .env can replace them.
  const { DATABASE_URL, PGHOST, PGPORT } = process.env;
  const { Client } = load('pg');
  const { host, port, user, password, database } = new Client(DATABASE_URL);
  const [, namedUser, address] = /^(?:([^/]*)@)?(.*)$/s.exec(login) ?? [];
  let ledUser = namedUser;
  before(Client.prototype, 'connect', client => {
    // A client without a port of its own has taken that of inboxd from PGPORT.
    const hasOurPort = PGHOST?.includes('/inboxd-exec-') && String(client.port) === PGPORT;
    const expected = hasOurPort ? address.replace(/:\d+\//, `:${PGPORT}/`) : address;
    // A client with the address of inboxd may still want to verify the server's certificate.
    const own = [addressOf({ host, port, database }), hasOurPort && client.ssl && `${PGHOST}:${PGPORT}/${database}`];
    if (addressOf(client) === expected) {
      ledUser ??= client.user;
      if (client.user !== ledUser && namedUser === undefined) {
        refuseToStart(`${ledUser} and ${client.user} both log in to ${address}: put the application's USER@ in ` +
          'front of that address in --redirect');
      }
      if (client.user !== ledUser) return;
    } else if (!own.includes(addressOf(client)) || client.user !== user) {
      return;
    }
    for (const each of [client, client.connectionParameters]) {
      Object.assign(each, { host, port, user, password, database, ssl: false });
    }
    client.connection.ssl = false;
  });
}

module.exports = { loginOf, redirectDatabase };
