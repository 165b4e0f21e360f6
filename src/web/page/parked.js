// SPDX-License-Identifier: MIT
// Shows parked messages by their errors, and runs the actions of operators on them.
import { badge, call, daemon, go, heading, keepPrivate, link, messageLink, messages, report } from './client.js';
import { elsewhereNote, isElsewhere } from './consumers.js';
import { ask, button, choice, code, form, h, number, parseTime, table, time } from './dom.js';

export const STATES = ['waiting', 'failed', 'mismatch', 'unresolved', 'delayed', 'discarded'];
const FINER_STATES = ['late', 'behind', 'queued', 'scheduled', 'asleep'];

// `fits` gets the state and phase of a message.  Only the view of a single message also knows its effect and facts.
const ACTIONS = [
  { name: 'retry', verb: 'Retry', done: 'Retried',
    fits: (m) => ['waiting', 'failed', 'delayed', 'mismatch'].includes(m.state) && m.phase !== 'behind' && m.is_freed !== false,
    effect: 'The handler runs again now. A failed attempt has committed nothing, unless the handler is a program' +
      ' with real commits, which starts from its beginning.' },
  { name: 'retry', verb: 'Ask again', done: 'Requested another check of',
    fits: (m) => m.state === 'unresolved' && m.can_ask !== false,
    effect: 'The handler asks the other system by reconcile, and calls again only if the effect has not happened.' +
      ' An idempotent call is repeated with the same idempotency key.' },
  { name: 'resolve-done', verb: 'Resolve as done', done: 'Resolved', takesResult: true,
    fits: (m) => isOpen(m) || m.takes_result,
    effect: 'You confirm that the external side effect has happened, or that the committed work is complete.' +
      ' No call is made, and no program starts. A plugin still writes its rows, and gets the result.' },
  { name: 'resolve-again', verb: 'Call again', done: 'Requested another call for', fits: (m) => isOpen(m),
    effect: 'The call or the program runs again. Any side effect or committed work of an earlier attempt is repeated.' },
  { name: 'pass', verb: 'Let it pass', done: 'Moved ahead', fits: (m) => m.waits_for === 'older',
    effect: 'The message runs before the older messages of its entity, which keep their order.' },
  { name: 'discard', verb: 'Discard', done: 'Discarded', fits: (m) => m.state !== 'discarded',
    effect: 'A discarded message is not processed, and no longer blocks later messages.' +
      ' You can restore the message until its retention period ends.' },
  { name: 'restore', verb: 'Restore', done: 'Restored', fits: (m) => m.state === 'discarded',
    effect: 'A delayed message runs at its scheduled time. Any other message stays parked until you retry or edit it.' },
];
const isOpen = (m) => m.state === 'unresolved' || (m.state === 'failed' && ['committed', 'unknown'].includes(m.effect));

async function change(action, ids, input) {
  // A discard wakes the message behind it, which must not run if it is to be discarded, too.
  const piece = action.name === 'discard' ? ids.length : 200, results = [];
  try {
    for (let i = 0; i < ids.length; i += piece)
      results.push(...await call(action.name, { ids: ids.slice(i, i + piece), ...input }));
  } finally {
    const refused = results.filter((r) => r.refused), done = results.length - refused.length;
    if (results.length > 0)
      report(done > 0 ? `${action.done} ${messages(done)}.` : 'Nothing was changed.',
        results.filter((r) => r.remark).slice(0, 5).map((r) => ['\n', messageLink(r.id), `: ${r.remark}.`]),
        refused.length > 0 && ` Refused ${number(refused.length)}:`,
        refused.slice(0, 5).map((r) => ['\n', messageLink(r.id), `: ${r.refused}`]));
  }
}

// An action takes ids, so messages that are parked while the question is open stay as they are.  With `seen`, so do those
// on which anybody has acted meanwhile.  `describe` names a number of the messages.
export function actionButtons(all, seen, describe) {
  const isMixed = all.some((m) => m.state !== all[0].state);
  return ACTIONS.map((a) => {
    // Among others, a delayed message is not hurried, because it may be a reminder.
    const ids = all.filter((m) => m.phase !== 'calling' && a.fits(m) && !(isMixed && a.name === 'retry' && m.state === 'delayed'))
      .map((m) => m.id);
    return ids.length > 0 && button(a.verb, () => ask(`${a.verb}: ${describe(ids.length)}?`, [
      h('p', {}, a.effect),
      a.takesResult && ids.length === 1 &&
        h('label', {}, 'Result of the call, if the handler needs one', h('textarea', { name: 'result', spellcheck: 'false' })),
    ], a.verb, ({ result }) => change(a, ids, { seen, result: result || null })));
  });
}

// A link repeats the key and the route only if the present address has them already.
const filtersOf = ({ q, key, route, consumer, state, reason, build, since, until }) =>
  ({ q, key: !q && key, route: !q && route, consumer, state, reason, build, since, until });

function find({ key, route, since, until, ...others }) {
  try {
    go('parked', { ...others, since: parseTime(since.trim()), until: parseTime(until.trim()),
      q: (key || route) && keepPrivate({ key: key || null, route: route || null }) });
  } catch (error) {
    report(error.message);
  }
}

export function parkedView({ groups, consumers: rows }, query) {
  const names = new Set([...daemon.status.consumers, ...groups, query].map((c) => c.consumer).filter(Boolean));
  const elsewhere = daemon.status.consumers
    .filter((c) => isElsewhere(c, rows) && (query.consumer ? c.consumer === query.consumer : c.parked > 0));
  const field = (label, name, placeholder) => h('label', {}, label, h('input', { name, placeholder, value: query[name] }));
  return h('section', {}, h('h1', {}, 'Parked messages by error'),
    form({ id: 'filters' }, find,
      choice('Consumer', 'consumer', 'all', [...names], query.consumer),
      choice('State', 'state', 'all except delayed and discarded', [...STATES, ...FINER_STATES], query.state),
      field('Key', 'key'), field('Reason', 'reason', 'such as crashed'), field('Route', 'route'),
      field('Build', 'build', 'id or version'), field('Since (UTC)', 'since', '2h, or a date'), field('Until (UTC)', 'until', 'now'),
      h('button', {}, 'Find')),
    h('div', {}, elsewhere.map(elsewhereNote)),
    groups.length === 0 ? h('p', {}, `No parked message matches${elsewhere.length > 0 ? ' in this database' : ''}.`)
      : table(groups, {
        'Messages': (g) => number(g.messages),
        'Error': ({ consumer, state, kind, reason, pattern }) =>
          link('group', { ...filtersOf(query), consumer, state: query.state ?? state, kind },
            code(pattern ? `${reason}: ${pattern}` : reason)),
        'Consumer': (g) => g.consumer,
        ...(groups.some((g) => g.route) && { 'Route': (g) => code(g.route) }),
        'State': (g) => badge(g.state),
        'First seen': (g) => time(g.oldest),
        'Last seen': (g) => time(g.newest),
      }),
    groups[0]?.groups > groups.length && h('p', {}, `Showing the largest of ${number(groups[0].groups)} groups.`),
    groups.length > 1 && h('p', {}, link('group', filtersOf(query), 'All these messages in one list')));
}

// Without `kind`, the view has all messages that match the filters.
export function groupView({ group }, query) {
  if (group.count === 0)
    return h('section', {}, h('h1', {}, query.kind ? 'No message with this error is left' : 'No parked message matches'));
  const { all, count, seen } = group, last = group.messages.at(-1)?.id;
  const owner = query.consumer ? ` of ${query.consumer}` : '';
  const describe = (n) => `${all.length < count ? 'the oldest ' : ''}${messages(n)}${owner}`;
  return h('section', {},
    heading('h1', `${messages(count)}${owner}`, query.state && badge(query.state), actionButtons(all, seen, describe)),
    query.kind && h('pre', {}, `${group.reason}: ${group.pattern}`),
    table(group.messages, {
      'Message': (m) => messageLink(m.id),
      ...(!query.kind && { 'Consumer': (m) => m.consumer, 'State': (m) => badge(m.state) }),
      'Key': (m) => code(m.key),
      'Attempts': (m) => m.attempts,
      'Parked': (m) => time(m.parked_at),
      'Error': (m) => code(m.detail),
    }),
    last < group.last && h('p', {}, link('group', { ...filtersOf(query), kind: query.kind, after: last }, 'Next messages')));
}
