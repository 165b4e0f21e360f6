// SPDX-License-Identifier: MIT
// Loads the application's copy of Nest, and wraps its methods.
'use strict';
const { findPackage } = require('./process.js');

/** Has the oldest and the newest tested release of @nestjs/microservices in each line. */
const TESTED = [['10.0.0', '10.4.22'], ['11.0.0', '11.2.16'], ['12.0.1', '12.8.0']];

/**
 * @param {string} name
 * @returns {any}
 */
function load(name) {
  const path = findPackage(name);
  if (path === undefined) throw new Error(`${name} is not installed for ${process.argv[1]}`);
  return require(path);
}

/**
 * Replaces a method.  `proceed` calls the original with the same object and with `args`, which may be changed.
 * @param {any} object
 * @param {string} name
 * @param {(proceed: () => any, self: any, args: any[]) => unknown} replacement
 */
function around(object, name, replacement) {
  const original = object[name];
  object[name] = function (/** @type {unknown[]} */ ...args) {
    return replacement(() => original.apply(this, args), this, args);
  };
}

/**
 * Lets `observe` see each call of a method before it runs.
 * @param {any} object
 * @param {string} name
 * @param {(self: any, args: any[]) => void} observe
 */
function before(object, name, observe) {
  around(object, name, (proceed, self, args) => {
    observe(self, args);
    return proceed();
  });
}

/** @returns {string} */
function nestVersion() {
  const path = String(findPackage('@nestjs/microservices'));
  return require(path.replace(/index\.js$/, 'package.json')).version;
}

/** @returns {string[]} a warning if the version is outside the tested ranges */
function versionWarnings(version = nestVersion()) {
  const compare = (/** @type {string} */ other) => version.localeCompare(other, 'en', { numeric: true });
  if (TESTED.some(([oldest, newest]) => compare(oldest) >= 0 && compare(newest) <= 0)) return [];
  const ranges = TESTED.map(range => range.join(' to ')).join(', ');
  return [`NestJS ${version} has not been tested with inboxd; the tested versions are ${ranges}`];
}

module.exports = { around, before, load, nestVersion, versionWarnings };
