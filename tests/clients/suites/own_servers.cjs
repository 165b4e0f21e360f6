// SPDX-License-Identifier: MIT
// Keeps the tests of node-postgres away from other servers.  Some of them connect to invented hosts and ports, and
// some take the directory in PGHOST for the name of a host.
'use strict';
const net = require('net');

const { connect } = net.Socket.prototype;
const { listen } = net.Server.prototype;
/** @type {net.Server[]} */
const servers = [];

net.Server.prototype.listen = function (...options) {
  servers.push(this);
  return listen.apply(this, options);
};

net.Socket.prototype.connect = function (port, host, ...rest) {
  const isOwn = servers.some((server) => server.address()?.port === Number(port));
  if (isOwn || typeof host !== 'string') return connect.call(this, port, host, ...rest);
  return connect.call(this, `${host.startsWith('/') ? host : '/dev/null'}/.s.PGSQL.${port}`, ...rest);
};
