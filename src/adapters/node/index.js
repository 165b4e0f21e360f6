// SPDX-License-Identifier: MIT
// Exports the library for consumers without a framework; index.d.ts describes it.
'use strict';
const { greet } = require('./lib/process.js');

greet();

const { withDroppedPromises } = require('./lib/dropped.js');
const { Reject, Retry, Wait } = require('./lib/message.js');
const { checkConnection, currentMessage, serveMessages } = require('./lib/serve.js');
const { Timeouts } = require('./lib/timeouts.js');

/** @type {typeof import('./index.js').serve} */
async function serve(handler, { probe, close } = {}) {
  if (probe) await checkConnection("the application's connection", probe, 'connect to DATABASE_URL');
  return serveMessages(message => message.hasRealCommits ? handler(message)
    : withDroppedPromises(() => handler(message), () => currentMessage() === message), close);
}

module.exports = { Reject, Retry, Timeouts, Wait, currentMessage, serve };
