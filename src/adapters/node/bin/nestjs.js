#!/usr/bin/env node
// SPDX-License-Identifier: MIT
// Runs the main file of a Nest application with inboxd in place of Transport.RMQ.
'use strict';
const { describe, findPackage, refuseToStart, requireInboxd, shared } = require('../lib/process.js');

requireInboxd();
process.env.NO_COLOR ??= '1'; // Nest colours its log even in a pipe.

const path = require('node:path');

/** @type {string[]} */
const except = [];
process.argv.splice(1, 1);
while (process.argv[1]?.startsWith('--except=')) except.push(process.argv.splice(1, 1)[0].replace('--except=', ''));
if (!process.argv[1] || process.argv[1].startsWith('-')) {
  refuseToStart('the command must end with [--except=PROVIDER]... MAIN_FILE [ARGUMENT]...');
}
process.argv[1] = path.resolve(process.argv[1]);
if (!findPackage(process.argv[1])) refuseToStart(`there is no ${process.argv[1]}: check the command and the directory`);

const { InboxdServer, before, load } = require('../lib/server.js');
const { NestMicroservice, Transport } = load('@nestjs/microservices');
const NO_RMQ = 'the main file must start a microservice with Transport.RMQ, and no other';

load('@nestjs/microservices/server/server-factory.js').ServerFactory.create = (/** @type {any} */ config) =>
  config.transport === Transport.RMQ ? new InboxdServer({ except, ...config.options }) : refuseToStart(NO_RMQ);
before(NestMicroservice.prototype, 'listen', ({ serverInstance }) => {
  if (serverInstance !== shared.nest) refuseToStart(NO_RMQ);
});
before(load('@nestjs/core').NestApplication.prototype, 'listen', () => refuseToStart(NO_RMQ));
// Nest ends the process by itself when it cannot make a provider.
before(load('@nestjs/core/errors/exception-handler.js').ExceptionHandler.prototype, 'handle', (_, error) => {
  if (!shared.serves) shared.lastWords = describe(error);
});
process.on('beforeExit', () => shared.serves || refuseToStart(NO_RMQ));

require('node:module').runMain();
