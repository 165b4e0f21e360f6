#!/usr/bin/env node
// SPDX-License-Identifier: MIT
// Answers `inboxctl init nestjs`.  The application is loaded by a child process, which gets the options for node.
'use strict';
const { spawnSync } = require('node:child_process');
const { parseCommand } = require('../lib/command.js');
const { log, refuseToStart } = require('../lib/process.js');

const TIMEOUT_S = 120;
const LOG_LINES = 20;

try {
  const { options, main, args, variables } = parseCommand(process.argv.slice(2));
  const env = { ...process.env, ...variables };
  const survey = [require.resolve('../lib/survey.js'), JSON.stringify(variables), main, ...args];
  const { output, error } = spawnSync(process.execPath, [...options, ...survey], {
    env: { ...env, NO_COLOR: '1' }, stdio: ['ignore', 'ignore', 'pipe', 'pipe'], encoding: 'utf8',
    maxBuffer: Infinity, timeout: TIMEOUT_S * 1000, killSignal: 'SIGKILL',
  });
  if (output[3]) {
    process.stdout.write(output[3]);
  } else {
    log(output[2]?.trimEnd().split('\n').slice(-LOG_LINES).join('\n') || `${main} has ended without a microservice`);
    if (error) refuseToStart(`${main} has started no microservice within ${TIMEOUT_S} s`);
    process.exitCode = 1;
  }
} catch (error) {
  refuseToStart(/** @type {Error} */ (error).message);
}
