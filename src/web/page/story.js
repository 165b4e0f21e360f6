// SPDX-License-Identifier: MIT
// Shows the outside call of a message, its errors, and what operators have done: see sql/functions/commands/story.sql.
// Each section has an outer element, so that the sections after it stay in place when it appears.
import { go, keepPrivate } from './client.js';
import { code, facts, form, h, table, time } from './dom.js';

const stepForm = (id) => [
  h('p', { class: 'warn' }, 'No step is recorded. If the plugin has named one, the other system has got another key.'),
  form({ class: 'row' }, ({ step }) => go('message', { id, q: keepPrivate({ step }) }),
    h('label', {}, 'Step', h('input', { name: 'step', required: true })), h('button', {}, 'Show its key')),
];

// `id` is that of a parked message.
export const callSection = ({ call, result }, id) => h('div', {}, (call || typeof result === 'string') &&
  h('section', { id: 'call' }, h('h2', {}, call ? 'Outside call' : 'Result'),
    call && [
      facts({
        'Endpoint': code(call.endpoint),
        'Idempotency key': call.keys.map((k) => h('div', {}, code(k.idempotency_key), k.step && ` for the step ${k.step}`)),
        'Calls': call.calls,
      }, 'wide'),
      !call.has_steps && id && stepForm(id),
    ],
    typeof result === 'string' && [call && h('p', { class: 'quiet' }, 'Result'), h('pre', { id: 'result' }, result)]));

export const errorsSection = ({ errors }) => h('div', {}, errors &&
  h('section', { id: 'errors' }, h('h2', {}, 'Errors of the last attempts'), table(errors, {
    'When': (e) => time(e.at),
    'Error': (e) => code(e.detail ? `${e.reason}: ${e.detail}` : e.reason),
  })));

export const actionsSection = ({ actions }) => h('div', {}, actions &&
  h('section', { id: 'actions' }, h('h2', {}, 'What operators have done'), table(actions, {
    'When': (a) => time(a.at),
    'Action': (a) => [a.action, a.detail].join(' ').trim(),
    'Who': (a) => a.person,
    'Role': (a) => a.role,
  })));
