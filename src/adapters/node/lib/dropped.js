// SPDX-License-Identifier: MIT
// Waits for the promises that a callback has dropped, as by calling an async function without `await`.  Under
// `commit: at_end` their statements would come after the commit, and be lost.
'use strict';
const { promiseHooks } = require('node:v8');

/** @typedef {{parent?: Promise<unknown>, stack?: string}} Origin */

/** @param {Function} hook */
function originBelow(hook) {
  const [origin, { stackTraceLimit }] = [{}, Error];
  Error.stackTraceLimit = 3;
  Error.captureStackTrace(origin, hook);
  Error.stackTraceLimit = stackTraceLimit;
  return origin;
}

/**
 * Looks at the function that has made a promise, and at its caller.  Packages keep promises that never settle.
 * @param {Origin} origin
 */
function isOfApplication({ stack = '' }) {
  const frames = stack.split('\n').filter(frame => !frame.includes('node:internal/promise_hooks')).slice(1, 3);
  return frames.some(frame => /:\d+\)?$/.test(frame) && !/\bnode:|\/node_modules\//.test(frame));
}

/**
 * @param {() => unknown} callback
 * @param {() => boolean} isInContext tells the callback's work from other work of the process
 */
async function withDroppedPromises(callback, isInContext) {
  /** @type {Map<Promise<unknown>, Origin>} */
  const pending = new Map();
  /** @type {(promise: Promise<unknown>, parent?: Promise<unknown>) => void} */
  const init = (promise, parent) => {
    if (isInContext()) pending.set(promise, parent ? { parent } : originBelow(init));
  };
  const dropped = () => {
    const awaited = new Set([...pending.values()].map(({ parent }) => parent));
    return [...pending].filter(([each, origin]) => !awaited.has(each) && isOfApplication(origin)).map(([each]) => each);
  };
  const stops = [promiseHooks.onInit(init), promiseHooks.onSettled(promise => pending.delete(promise))];
  try {
    const result = await callback();
    for (let left; (left = dropped()).length !== 0;) await Promise.all(left);
    return result;
  } finally {
    for (const stop of stops) stop();
  }
}

module.exports = { withDroppedPromises };
