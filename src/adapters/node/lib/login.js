// SPDX-License-Identifier: MIT
// Translates how an application logs in to its servers, for `inboxctl init nestjs`.
'use strict';
const fs = require('node:fs');
const path = require('node:path');
const { refuseToStart } = require('./process.js');

const SYSTEM_AUTHORITIES = ['/etc/ssl/certs/ca-certificates.crt', '/etc/pki/tls/certs/ca-bundle.crt'];
/** @type {Map<string, string>} Maps each PEM text that the application has read to its file. */
const files = new Map();

function watchCertificates() {
  const read = /** @type {Function} */ (fs.readFileSync);
  /** @type {any} */ (fs).readFileSync = (/** @type {any[]} */ ...args) => {
    const content = read(...args);
    if (typeof args[0] === 'string' && content.includes('-----BEGIN ')) {
      files.set(String(content).trim(), path.resolve(args[0]));
    }
    return content;
  };
}

/**
 * Returns the files of Node's TLS options.  For a text without a file, a name stands in that makes the login fail.
 * @param {any} options
 * @param {string} server
 * @param {string[]} notes
 * @returns {Record<string, string>}
 */
function filesOf(options, server, notes) {
  const names = ['ca', 'cert', 'key'].filter(name => options[name]);
  const others = ['crl', 'pfx', 'passphrase', 'servername', 'checkServerIdentity', 'minVersion', 'ciphers']
    .filter(name => options[name]);
  if (others.length !== 0) refuseToStart(`inboxd cannot log in to the ${server} with your ${others.join(', ')}`);
  return Object.fromEntries(names.map(name => {
    const [file, wanted] = [files.get(String(options[name]).trim()), `/etc/inboxd/${server}-${name}.pem`];
    if (!file) notes.push(`Save the TLS option "${name}" of the ${server} as ${wanted}.`);
    return [name, file ?? wanted];
  }));
}

const defaultAuthority = () => process.env.NODE_EXTRA_CA_CERTS || SYSTEM_AUTHORITIES.find(each => fs.existsSync(each));

/** @param {any} options */
const verifies = options => (options.rejectUnauthorized ?? process.env.NODE_TLS_REJECT_UNAUTHORIZED !== '0') !== false;

/**
 * Unlike libpq, pg verifies the server unless it is told not to.
 * @param {any} client
 * @param {string[]} notes
 */
function tlsOf({ ssl }, notes) {
  if (!ssl) return { sslmode: process.env.PGSSLMODE && 'prefer' };
  const { ca, cert, key } = filesOf(ssl, 'database', notes);
  const check = verifies(ssl) ? { sslmode: 'verify-full', sslrootcert: ca ?? defaultAuthority() } : {};
  return { sslmode: 'require', ...check, sslcert: cert, sslkey: key };
}

/**
 * @param {any} client of pg
 * @param {string[]} notes
 */
function conninfoOf(client, notes) {
  const { host, port, database, user, password, connectionParameters: { options } } = client;
  if (client.hasPasswordFunction) notes.push('A function gives the password, so set password_command.');
  const tls = tlsOf(client, notes);
  return Object.entries({ host, port: String(port), dbname: database, user, password, options, ...tls })
    .filter(([, value]) => value && typeof value === 'string')
    .map(([name, value]) => `${name}=${value.replace(/[\s'\\]/g, '\\$&')}`).join(' ');
}

/**
 * Keeps the parameters of another driver's URL that libpq knows.  Prisma calls the authority sslcert.
 * @param {string} url
 */
function urlForLibpq(url) {
  const [base, query = ''] = url.split('?');
  const given = Object.fromEntries(new URLSearchParams(query));
  const { host, options, sslcert, sslkey } = given;
  const sslmode = given.sslaccept === 'strict' ? 'verify-full' : given.sslmode;
  const authority = given.sslrootcert ?? (sslkey ? undefined : sslcert);
  const sslrootcert = authority ?? (sslmode?.startsWith('verify') ? defaultAuthority() : undefined);
  const kept = Object.entries({ sslmode, host, options, sslrootcert, ...(sslkey ? { sslcert, sslkey } : {}) })
    .flatMap(([name, value]) => (value ? `${name}=${encodeURIComponent(value).replaceAll('%2F', '/')}` : []));
  return kept.length !== 0 ? `${base}?${kept.join('&')}` : base;
}

/**
 * Returns the broker's option `tls`.
 * @param {any} socketOptions
 * @param {string[]} notes
 */
function brokerTls(socketOptions, notes) {
  const options = socketOptions?.connectionOptions ?? socketOptions ?? {};
  const ca = process.env.NODE_EXTRA_CA_CERTS;
  return { ca, ...filesOf(options, 'broker', notes), verify: verifies(options) ? 'full' : 'none' };
}

module.exports = { brokerTls, conninfoOf, urlForLibpq, watchCertificates };
