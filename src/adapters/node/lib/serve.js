// SPDX-License-Identifier: MIT
// Runs the handler for each line of inboxd, and answers it.
'use strict';
const { AsyncLocalStorage } = require('node:async_hooks');
const { isGeneratorObject } = require('node:util').types;
const { followCallbacks } = require('./callbacks.js');
const { Message, Reject, outcomeOf } = require('./message.js');
const { describe, logTrace, readLines, refuseToStart, requireInboxd, shared, writeLine } = require('./process.js');
const { watchStatements } = require('./statements.js');

const context = (shared.context ??= new AsyncLocalStorage());

function currentMessage() {
  const message = context.getStore();
  return message?.isRunning ? message : undefined;
}

/**
 * @param {string} name
 * @param {(query: string) => unknown} probe
 * @param {string} remedy
 */
async function checkConnection(name, probe, remedy) {
  requireInboxd();
  let value;
  try {
    value = await probe(process.env.INBOXD_PROBE ?? '');
  } catch (error) {
    refuseToStart(`${name} cannot be checked (${describe(error)}): ${remedy}`);
  }
  if (Number.isNaN(Number(value))) refuseToStart('the option probe must return the only value of its query');
  if (Number(value) !== 1) refuseToStart(`${name} does not connect through inboxd: ${remedy}`);
}

/**
 * @param {any} error
 * @param {Message} message
 */
function answerFailure(error, message) {
  const outcome = outcomeOf(error);
  if (outcome === 'wait') return { outcome, name: error.message };
  logTrace(outcome === 'retry' ? error.cause : error);
  const breaker = message.isOwnFailure ? false : undefined;
  if (outcome === undefined) {
    return { outcome: 'retry', reason: describe(error), unexpected: message.hasRealCommits || undefined, breaker };
  }
  const delayMs = error.delayMs >= 0 ? Math.ceil(error.delayMs) || 1 : undefined;
  return { outcome, reason: error.message, delay_ms: delayMs, breaker };
}

/** @param {unknown} result */
function finished(result) {
  if (isGeneratorObject(result)) throw new Reject('the handler has returned a generator, whose work has not run');
  return result;
}

/**
 * @param {Message} message
 * @param {(message: Message) => unknown} work
 * @param {boolean} hasResult
 * @returns {Promise<string>} the answer
 */
async function run(message, work, hasResult) {
  message.warning = undefined;
  message.isRunning = shared.isHandling = true;
  try {
    let result;
    try {
      result = finished(await context.run(message, work, message));
    } finally {
      await message.finishWork();
      message.isRunning = shared.isHandling = false;
    }
    if (message.refusal) throw message.refusal;
    const warning = message.warning ?? shared.warning;
    if (warning === shared.warning) shared.warning = undefined;
    return JSON.stringify({
      outcome: 'done', result: hasResult ? result : undefined, publish: message.outbox.splice(0), warning,
      after_commit: message.hooks.length !== 0,
    });
  } catch (error) {
    message.hooks = [];
    message.flush();
    return JSON.stringify(answerFailure(message.refusal ?? error, message));
  }
}

/** @param {Message} message */
async function runHooks(message) {
  while (message.hooks.length !== 0) {
    try {
      finished(await message.hooks.shift()?.());
    } catch (error) {
      logTrace(error);
      message.warning = `an after-commit hook has raised ${Object(error).constructor?.name}: see the log`;
    }
  }
}

/**
 * @param {(message: Message) => unknown} handler
 * @param {() => unknown} [close]
 * @param {{warning?: string, framework?: boolean}} [ready] has further members of the line `ready`
 * @returns {Promise<never>}
 */
async function serveMessages(handler, close, ready) {
  const consumer = requireInboxd();
  if (shared.serves) refuseToStart('a process serves one consumer: call serve once');
  shared.serves = true;
  shared.lastWords = undefined;
  watchStatements();
  followCallbacks(context);
  writeLine(JSON.stringify({ inboxd: 'ready', ...ready }));
  let message;
  shared.lines = readLines();
  for await (const line of shared.lines) {
    if (line.message) {
      message = new Message(line, consumer.outbox);
      writeLine(await run(message, handler, consumer.result));
    } else if (message && line.inboxd === 'committed') {
      writeLine(await run(message, runHooks, false));
    }
  }
  await close?.();
  process.exit(0);
}

module.exports = { checkConnection, context, currentMessage, serveMessages };
