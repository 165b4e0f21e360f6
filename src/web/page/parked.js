// SPDX-License-Identifier: MIT
// Shows parked messages by their errors, and runs the actions of operators on them.
import { badge, call, daemon, go, heading, keepPrivate, link, messageLink, messages, report } from './client.js';
import { ask, button, choice, code, form, h, number, table, time } from './dom.js';

export const STATES = ['waiting', 'failed', 'mismatch', 'unresolved', 'delayed', 'discarded'];
const ACTIONS = [
  { name: 'retry', verb: 'Retry', done: 'Retried', states: ['waiting', 'failed', 'delayed'],
    effect: 'The handler runs again now. A failed attempt has committed nothing, unless the handler is a program' +
      ' with real commits, which starts from its beginning.' },
  { name: 'resolve-done', verb: 'Resolve as done', done: 'Resolved', states: ['unresolved'],
    effect: 'You confirm that the external side effect has happened, or that the committed work is complete.' +
      ' The handler does not run again.' },
  { name: 'resolve-again', verb: 'Call again', done: 'Resolved', states: ['unresolved'],
    effect: 'The call or the program runs again. Any side effect or committed work of an earlier attempt is repeated.' },
  { name: 'discard', verb: 'Discard', done: 'Discarded', states: STATES.slice(0, -1),
    effect: 'A discarded message is not processed, and no longer blocks later messages.' +
      ' You can restore the message until its retention period ends.' },
  { name: 'restore', verb: 'Restore', done: 'Restored', states: ['discarded'],
    effect: 'A delayed message runs at its scheduled time. Any other message stays parked until you retry or edit it.' },
];

async function change(action, ids) {
  // A discard wakes the message behind it, which must not run if it is to be discarded, too.
  const piece = action.name === 'discard' ? ids.length : 200, results = [];
  try {
    for (let i = 0; i < ids.length; i += piece) results.push(...await call(action.name, { ids: ids.slice(i, i + piece) }));
  } finally {
    const refused = results.filter((r) => r.refused);
    if (results.length > 0)
      report(`${action.done} ${messages(results.length - refused.length)}.`,
        results.filter((r) => r.remark).slice(0, 5).map((r) => ['\n', messageLink(r.id), `: ${r.remark}.`]),
        refused.length > 0 && ` Refused ${number(refused.length)}:`,
        refused.slice(0, 5).map((r) => ['\n', messageLink(r.id), `: ${r.refused}`]));
  }
}

// An action takes ids, so messages that are parked while the question is open stay as they are.
export const actionButtons = (state, ids, which) => ACTIONS.filter((a) => a.states.includes(state)).map((a) =>
  button(a.verb, () => ask(`${a.verb}: ${which}?`, h('p', {}, a.effect), a.verb, () => change(a, ids))));

// A link repeats the key only if the present address has it already.
const keyOf = ({ q, key }) => ({ q, key: !q && key });

export function parkedView({ groups }, query) {
  const names = new Set([...daemon.status.consumers, ...groups, query].map((c) => c.consumer).filter(Boolean));
  return h('section', {}, h('h1', {}, 'Parked messages by error'),
    form({ class: 'row' }, ({ key, ...input }) => go('parked', { ...input, q: key && keepPrivate({ key }) }),
      choice('Consumer', 'consumer', 'all', [...names], query.consumer),
      choice('State', 'state', 'all except delayed and discarded', STATES, query.state),
      h('label', {}, 'Key', h('input', { name: 'key', value: query.key })), h('button', {}, 'Find')),
    groups.length === 0 ? h('p', {}, 'No parked message matches.') : table(groups, {
      'Messages': (g) => number(g.messages),
      'Error': ({ consumer, state, kind, reason, pattern }) =>
        link('group', { consumer, state, kind, ...keyOf(query) }, code(pattern ? `${reason}: ${pattern}` : reason)),
      'Consumer': (g) => g.consumer,
      ...(groups.some((g) => g.route) && { 'Route': (g) => code(g.route) }),
      'State': (g) => badge(g.state),
      'First seen': (g) => time(g.oldest),
      'Last seen': (g) => time(g.newest),
    }),
    groups[0]?.groups > groups.length && h('p', {}, `Showing the largest of ${number(groups[0].groups)} groups.`));
}

export function groupView({ group }, query) {
  if (group.count === 0)
    return h('section', {}, h('h1', {}, 'No message with this error is left'));
  const { ids, count } = group, last = group.messages.at(-1)?.id;
  const which = `${ids.length < count ? 'the oldest ' : ''}${messages(ids.length)} of ${query.consumer}`;
  return h('section', {},
    heading('h1', `${messages(count)} of ${query.consumer}`, badge(query.state), actionButtons(query.state, ids, which)),
    h('pre', {}, `${group.reason}: ${group.pattern}`),
    table(group.messages, {
      'Message': (m) => messageLink(m.id),
      'Key': (m) => code(m.key),
      'Attempts': (m) => m.attempts,
      'Parked': (m) => time(m.parked_at),
      'Error': (m) => code(m.detail),
    }),
    last < group.last && h('p', {}, link('group', { ...query, ...keyOf(query), after: last }, 'Next messages')));
}
