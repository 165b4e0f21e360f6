// SPDX-License-Identifier: MIT
// Reduces the usual command line of a Nest application to a call of node.
'use strict';
const fs = require('node:fs');
const path = require('node:path');

/** @typedef {{options: string[], main: string, args: string[], variables: Record<string, string>}} Command */

const DEEPEST = 20;
const HAS_VALUE = /^(-r|--require|--import|--(experimental-)?loader|--env-file(-if-exists)?|-C|--conditions)$/;
const ADVICE = 'name the compiled main file, as in "node dist/main.js"';

/** @param {string} file */
const readJson = file => (fs.existsSync(file) ? JSON.parse(fs.readFileSync(file, 'utf8')) : {});

/**
 * Returns the words of the last command of a script.  Those before it usually build or migrate.
 * @param {string} script
 */
function split(script) {
  const expand = (/** @type {string} */ text) => text.replace(/\$(\w+)|\$\{(\w+)(?::-([^}]*))?\}/g,
    (_, plain, name, fallback) => process.env[plain ?? name] || fallback || '');
  /** @type {string[]} */
  let words = [];
  for (const word of script.match(/&&|;|\d?[|&<>]|(?:'[^']*'|"[^"]*"|[^\s'";|&<>])+/g) ?? []) {
    if (word === '&&' || word === ';') {
      if (['cd', 'source', '.'].includes(words[0])) throw new Error(`cannot follow "${words[0]}": ${ADVICE}`);
      if (words[0] === 'export') words.shift();
      if (!words.every(each => /^\w+=/.test(each))) words = [];
    } else if (/^\d?[|&<>]$/.test(word)) {
      break;
    } else {
      words.push(word.replace(/'([^']*)'|"([^"]*)"|([^'"]+)/g, (_, single, double, bare) =>
        single ?? expand(double ?? bare)));
    }
  }
  return words;
}

/**
 * Finds what `nest start` would run.
 * @param {string[]} words that follow "start"
 */
function nestStart(words) {
  const [own, args] = words.includes('--') ? [words.splice(0, words.indexOf('--')), words.slice(1)] : [words, []];
  const flags = own.flatMap(word => word.split('='));
  const valuesOf = (/** @type {string[]} */ ...names) => flags.filter((_, i) => names.includes(flags[i - 1]));
  const config = readJson(valuesOf('-c', '--config')[0] ?? 'nest-cli.json');
  const project = { ...config, ...flags.map(word => config.projects?.[word]).find(Boolean) };
  const { root = '', sourceRoot = path.join(root, 'src'), entryFile = 'main' } = project;
  const main = [[root, sourceRoot], [sourceRoot], [root]]
    .map(folders => path.join('dist', ...folders, `${valuesOf('--entryFile')[0] ?? entryFile}.js`))
    .find(file => fs.existsSync(file));
  if (!main) throw new Error(`dist has no main file: run "nest build" first, or ${ADVICE}`);
  return ['node', ...valuesOf('--env-file').map(file => `--env-file=${file}`), main, ...args];
}

/**
 * @param {string} program
 * @param {string[]} rest
 * @returns {string[]} the command that the program would start
 */
function unwrap(program, rest) {
  const operands = () => rest.slice(rest.findIndex(word => !word.startsWith('-')));
  if (['env', 'cross-env', 'exec', 'npx', 'dumb-init', 'tini'].includes(program)) return operands();
  if (['sh', 'bash'].includes(program) && rest[0] === '-c') return split(rest[1] ?? '');
  if (program === 'nest' && rest[0] === 'start') return nestStart(rest.slice(1));
  if (program === 'ts-node') return ['node', '-r', 'ts-node/register', ...rest];
  if (['npm', 'yarn', 'pnpm'].includes(program)) {
    const [name, ...args] = rest.filter(word => !['run', 'run-script', '--', '-s', '--silent'].includes(word));
    const script = readJson('package.json').scripts?.[name];
    if (script) return [...split(script), ...args];
    if (['exec', 'nest', 'node'].includes(name)) return [name, ...args];
    throw new Error(`package.json has no script "${name}": ${ADVICE}`);
  }
  throw new Error(`cannot tell what "${program}" starts: ${ADVICE}`);
}

/**
 * @param {string[]} words
 * @returns {Command}
 */
function parseCommand(words) {
  /** @type {Command} */
  const command = { options: [], main: '', args: [], variables: {} };
  for (let depth = 0; !/^node(js)?$/.test(path.basename(words[0] ?? ''));) {
    const [first = '', ...rest] = words;
    const [, name, value] = /^(\w+)=(.*)$/s.exec(first) ?? [];
    if (name) command.variables[name] = value;
    else if (++depth > DEEPEST) throw new Error(`the scripts of package.json call each other: ${ADVICE}`);
    words = name ? rest : unwrap(path.basename(first), rest);
  }
  const rest = words.slice(1);
  while (rest[0]?.startsWith('-')) {
    const option = rest.splice(0, HAS_VALUE.test(rest[0]) ? 2 : 1);
    if (!/^--(watch|inspect)/.test(option[0])) command.options.push(...option);
  }
  [command.main = '', ...command.args] = rest;
  if (!command.main) throw new Error(ADVICE);
  return command;
}

module.exports = { parseCommand };
