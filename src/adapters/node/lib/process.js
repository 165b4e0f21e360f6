// SPDX-License-Identifier: MIT
// Speaks the protocol with inboxd: the handshake, the JSON lines, and the reason for an early exit.
'use strict';
const fs = require('node:fs');
const { createRequire } = require('node:module');
const path = require('node:path');
const { inspect } = require('node:util');
const { isMainThread } = require('node:worker_threads');

const PROTOCOL = 2;
const EX_CONFIG = 78;

/**
 * The launcher and the application may have a copy of this package each, so all state is kept in one global place.
 * @type {{
 *   answers?: number, serves?: boolean, isHandling?: boolean, lastWords?: string, warning?: string,
 *   runsNest?: boolean, lines?: AsyncGenerator<any>,
 *   context?: import('node:async_hooks').AsyncLocalStorage<import('./message.js').Message | undefined>,
 * }}
 */
const shared = (/** @type {any} */ (globalThis)[Symbol.for('inboxd')] ??= {});

/** @param {string} text */
function log(text) {
  process.stderr.write(`${text}\n`);
}

/** @param {unknown} error */
function describe(error) {
  let text = error instanceof Error ? error.message : inspect(error, { breakLength: Infinity });
  if (error instanceof AggregateError && !text) text = String(error.errors[0]);
  if (error instanceof Error) text = `${error.constructor.name}: ${text}`;
  return text.replace(/\s+/g, ' ').trim().slice(0, 1000);
}

/**
 * Logs stack traces without `inspect`, which would print the statement parameters that errors of ORMs carry.
 * @param {unknown} error
 */
function logTrace(error) {
  for (let depth = 0; error instanceof Error && depth < 5; error = error.cause, depth++) {
    const stack = error.stack ?? '';
    log((depth ? 'caused by ' : '') + (stack.includes(error.message) ? stack : `${describe(error)}\n${stack}`));
  }
}

/**
 * @param {string} reason names the setting to change
 * @returns {never}
 */
function refuseToStart(reason) {
  shared.lastWords = `inboxd: ${reason}`;
  if (shared.answers === undefined) log(shared.lastWords);
  process.exit(EX_CONFIG);
}

/**
 * Redirects standard output to standard error.  Loggers such as pino and child processes write to descriptor 1
 * directly.  Node has no dup2, but a new file gets the lowest free descriptor.
 * @returns {number} the descriptor for answers
 */
function takeOutput() {
  let answers = 1;
  // fstatSync is avoided: after it has seen a pipe, Node 20 follows no links to modules, and loads some twice.
  if (['/proc/self/fd/1', '/proc/self/fd/2'].every(fd => fs.existsSync(fd) && /^pipe:/.test(fs.readlinkSync(fd)))) {
    answers = fs.openSync('/proc/self/fd/1', 'w');
    fs.closeSync(1);
    fs.openSync('/proc/self/fd/2', 'w');
  }
  process.stdout.write = process.stderr.write.bind(process.stderr);
  return answers;
}

/** @param {string} json */
function writeLine(json) {
  const line = Buffer.from(`${json}\n`);
  for (let at = 0; at < line.length;) {
    try {
      at += fs.writeSync(shared.answers ?? 1, line, at);
    } catch (error) {
      if (/** @type {NodeJS.ErrnoException} */ (error).code !== 'EAGAIN') throw error;
    }
  }
}

/** Sends the handshake once, if inboxd has started this process. */
function greet() {
  if (shared.answers !== undefined || !isMainThread || !(Number(process.env.INBOXD_PROTOCOL) >= PROTOCOL)) return;
  delete process.env.INBOXD_PROTOCOL; // Child processes must not send a handshake.
  shared.answers = takeOutput();
  writeLine(JSON.stringify({ inboxd: 'hello', protocol: PROTOCOL }));
  // inboxd takes the last line of standard error as the reason.
  process.on('exit', () => shared.lastWords && log(shared.lastWords));
  process.on('uncaughtException', error => {
    if (process.listenerCount('uncaughtException') > 1) return;
    logTrace(error);
    shared.lastWords = describe(error);
    process.exit(1);
  });
}

/**
 * @typedef {{
 *   name: string, queue: string, outbox: boolean, reply: boolean, result: boolean, commit: string, repeatable: true,
 *   checking?: boolean, trial?: boolean, describe?: boolean,
 * }} Consumer
 */

/** @returns {Consumer} */
function requireInboxd() {
  greet();
  if (shared.answers === undefined) {
    refuseToStart('this program runs under inboxd only, as the command of a consumer with "handler: exec" and ' +
      '"long_running: true"');
  }
  const consumer = JSON.parse(process.env.INBOXD_CONSUMER ?? '{}');
  if (!consumer.repeatable) {
    refuseToStart('this library is newer than the inboxd that has started it: upgrade the daemon first');
  }
  return consumer;
}

/** @returns {AsyncGenerator<any>} the lines of standard input.  A line without its end is left out. */
async function* readLines() {
  let rest = '';
  for await (const chunk of process.stdin.setEncoding('utf8')) {
    const lines = chunk.split('\n');
    lines[0] = rest + lines[0];
    rest = lines.pop();
    for (const line of lines) yield JSON.parse(line);
  }
}

/**
 * Resolves a package from the application's main file first, because the adapter may be installed elsewhere.
 * @param {string} name
 * @returns {string | undefined}
 */
function findPackage(name) {
  for (const find of [
    () => createRequire(require.resolve(path.resolve(process.argv[1]))).resolve(name),
    () => require.resolve(name),
  ]) {
    try {
      return find();
    } catch {
      // A failed lookup is not an error: the package may be installed beside the adapter, or not at all.
    }
  }
  return undefined;
}

module.exports = {
  describe, findPackage, greet, log, logTrace, readLines, refuseToStart, requireInboxd, shared, writeLine,
};
