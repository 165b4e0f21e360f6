#!/usr/bin/env node
// SPDX-License-Identifier: MIT
// Runs the main file of a Nest application with inboxd in place of Transport.RMQ.
'use strict';
const path = require('node:path');
const { findPackage, refuseToStart, requireInboxd } = require('../lib/process.js');

/** @type {string[]} */
const options = [];
process.argv.splice(1, 1);
while (/^--(except=|redirect=|no-consume$)/.test(process.argv[1])) options.push(...process.argv.splice(1, 1));
const valuesOf = (/** @type {string} */ prefix) =>
  options.filter(option => option.startsWith(prefix)).map(option => option.slice(prefix.length));
const consumes = !options.includes('--no-consume');

if (consumes) requireInboxd();
if (!process.argv[1] || process.argv[1].startsWith('-')) {
  refuseToStart('the command must end with [--except=PROVIDER]... [--redirect=USER@HOST:PORT/DATABASE] ' +
    '[--no-consume] MAIN_FILE [ARGUMENT]...');
}
process.argv[1] = path.resolve(process.argv[1]);
if (!findPackage(process.argv[1])) refuseToStart(`there is no ${process.argv[1]}: check the command and the directory`);

if (consumes) {
  process.env.NO_COLOR ??= '1'; // Nest colours its log even in a pipe.
  require('../lib/bootstrap.js').requireNest();
  valuesOf('--redirect=').forEach(require('../lib/redirect.js').redirectDatabase);
  require('../lib/application.js').serveApplication(valuesOf('--except='));
} else {
  require('../lib/publisher.js').runAsPublisher();
}
require('node:module').runMain();
