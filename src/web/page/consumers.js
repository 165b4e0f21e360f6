// SPDX-License-Identifier: MIT
// Shows the consumers and publishers of this daemon, with their counters of the last minutes.
import { badge, call, daemon, heading, link, report } from './client.js';
import { ask, button, chart, facts, h, line, number, table, time } from './dom.js';

function pauseButton({ consumer, pause }) {
  const act = (name, done) => async ({ reason }) => {
    const { changed } = await call(name, { consumer, reason });
    if (changed === null) throw new Error(`Consumer ${consumer} is not registered in this database.`);
    report(changed ? `${consumer} is ${done}. All daemons apply the change within 5 s.` : `${consumer} was already ${done}.`);
  };
  if (pause)
    return button('Resume', () => ask(`Resume ${consumer}?`, h('p', {}, pause), 'Resume', act('resume', 'resumed')));
  return button('Pause', () => ask(`Pause ${consumer}?`, [
    h('p', {}, 'The consumer stays paused in all daemons, even after a restart. Queued messages with a TTL can still expire.'),
    h('label', {}, 'Reason', h('input', { name: 'reason', maxlength: 200 })),
  ], 'Pause', act('pause', 'paused')));
}

// These are the members of a point in daemon.history.
const [PROCESSED, DUPLICATES, MEAN, P99, FAILURES, BACKLOG] = [0, 1, 2, 3, 4, 5];
const FAILING_MS = 60000, CARDS_MAX = 2;

function seriesOf({ consumer }, member) {
  const { consumers } = daemon.history;
  return Object.hasOwn(consumers, consumer) ? consumers[consumer].map((point) => point[member]) : [];
}

// `row` is what the database says of the consumer, if it is known.
const parkedOf = (c, row) => row ? row.waiting + row.failed + row.mismatch + row.unresolved : c.parked;
const parkedLink = (c, row) => row && parkedOf(c, row)
  ? link('parked', { consumer: c.consumer }, number(parkedOf(c, row))) : number(parkedOf(c, row));

const isFailing = (c) => seriesOf(c, FAILURES).slice(-FAILING_MS / daemon.history.step_ms).some(Boolean);
const troubleOf = (c, row) => c.state === 'standby' ? 0
  : c.state !== 'consuming' ? 3 : isFailing(c) ? 2 : Number(Boolean(c.reason || parkedOf(c, row)));

// A consumer is green only if its messages succeed.
function consumerBadge(c, row) {
  if (c.state !== 'consuming') return badge(c.state);
  if (isFailing(c)) return badge('consuming, messages fail', 'bad');
  return parkedOf(c, row) ? badge('consuming, messages parked', 'warn') : badge(c.state);
}

const buildsOf = ({ consumer }) => daemon.status.builds.filter((b) => b.consumer === consumer);
const buildText = (b) => `${b.build}${b.version ? ` (${b.version})` : ''}${b.state === 'current' ? '' : `, ${b.state}`}`;

const buildLine = (b) => h('p', { class: b.warning ? 'warn' : 'quiet' }, `Plugin ${b.handler}, build ${buildText(b)}`,
  b.warning && `: ${[b.warning, b.reason, b.next].filter(Boolean).join('; ')}`);

function consumersTable(consumers, rowOf) {
  const trend = (tone, unit, values) =>
    h('span', { class: `trend ${tone}` }, line(unit, values), h('span', {}, number(values.at(-1))));
  const troubleFirst = [...consumers].sort((a, b) => troubleOf(b, rowOf(b)) - troubleOf(a, rowOf(a)));
  return h('section', { id: 'consumers' }, h('h1', {}, 'Consumers'), table(troubleFirst, {
    'Consumer': (c) => link('consumers', { consumer: c.consumer }, c.consumer),
    'State': (c) => consumerBadge(c, rowOf(c)),
    'Processed/s': (c) => trend('processed', '/s', seriesOf(c, PROCESSED)),
    'Failures/s': (c) => trend('bad', '/s', seriesOf(c, FAILURES)),
    'Backlog': (c) => trend('warn', 'messages', seriesOf(c, BACKLOG)),
    'Parked': (c) => parkedLink(c, rowOf(c)),
    'Workers': (c) => `${c.workers_running} of ${c.workers}`,
    'Connections': (c) => number(c.connections),
    ...(daemon.status.builds.length > 0 && { 'Build': (c) => buildsOf(c).map(buildText).join('; ') }),
  }));
}

function routesTable({ consumer }) {
  const routes = daemon.status.routes.filter((r) => r.consumer === consumer);
  return routes.length > 0 && table(routes, {
    'Route': (r) => r.route ?? 'without a route',
    'Processed': (r) => number(r.processed),
    'Duplicates': (r) => number(r.duplicates),
    'Retried': (r) => number(r.retried),
    'Failed': (r) => number(r.failed),
    'Circuit breaker': (r) => badge(r.breaker, r.breaker === 'open' ? 'bad' : 'good'),
  });
}

function consumerCard(c, row) {
  const stepMs = daemon.history.step_ms, series = (member) => seriesOf(c, member);
  return h('section', { id: `consumer-${c.consumer}` },
    heading('h2', c.consumer, [consumerBadge(c, row), c.since && h('span', { class: 'quiet' }, 'since ', time(c.since))],
      row && pauseButton(row)),
    h('div', {}, c.reason && h('p', { class: 'warn' }, c.reason)),
    h('div', {}, c.waiting_groups && h('p', {}, `Longest-waiting groups: ${c.waiting_groups}`)),
    h('div', {}, buildsOf(c).map(buildLine)),
    facts({
      'Processed': number(c.processed),
      'Duplicates': number(c.duplicates),
      'Superseded': c.superseded ? number(c.superseded) : null,
      'Parked': parkedLink(c, row),
      'Delayed': c.delayed ? link('parked', { consumer: c.consumer, state: 'delayed' }, number(c.delayed)) : null,
      'Waiting for a turn': c.parked_queued ? number(c.parked_queued) : null,
      'Late': c.late_s >= 60 ? `${number(c.late_s)} s` : null,
      'Queued': number(c.queued),
      'In flight': number(c.in_flight),
      'Workers': `${c.workers_running} of ${c.workers}`,
      'Connections': number(c.connections),
    }, 'numbers'),
    h('div', { class: 'charts' },
      chart('Processed', '/s', series(PROCESSED), stepMs),
      chart('Duplicates', '/s', series(DUPLICATES), stepMs),
      chart('Latency, p99 at most', 'ms', series(P99), stepMs, `mean ${number(series(MEAN).at(-1))} ms`),
      chart('Failures', '/s', series(FAILURES), stepMs),
      chart('Backlog', 'messages', series(BACKLOG), stepMs)),
    h('div', {}, routesTable(c)),
    c.last_error && h('p', { class: 'quiet' }, 'Last error, ', time(c.last_error_at), `: ${c.last_error}`));
}

// The counters are shown also while the database is down.
export function consumersView({ consumers: rows }, query) {
  const { consumers, publishers } = daemon.status;
  const rowOf = (c) => rows?.find((row) => row.consumer === c.consumer);
  const chosen = consumers.find((c) => c.consumer === query.consumer);
  if (chosen)
    return [consumerCard(chosen, rowOf(chosen)), h('p', {}, link('consumers', {}, 'All consumers'))];
  return [
    consumers.length > CARDS_MAX ? consumersTable(consumers, rowOf) : consumers.map((c) => consumerCard(c, rowOf(c))),
    publishers.length > 0 && h('section', {}, h('h2', {}, 'Outbox'), table(publishers, {
      'Publisher': (p) => p.publisher,
      'State': (p) => badge(p.state),
      'In flight': (p) => number(p.in_flight),
      'Published': (p) => number(p.published),
      'Failed': (p) => number(p.failed),
      'Error': (p) => p.error,
    })),
    !daemon.has_database && h('p', { class: 'quiet' }, 'Set web.database to see running, parked and handled messages.'),
  ];
}
