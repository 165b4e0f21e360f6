// SPDX-License-Identifier: MIT
// Shows the consumers and publishers of this daemon, with their counters of the last minutes.
import { advice, badge, call, daemon, heading, link, report } from './client.js';
import { ask, button, chart, code, facts, h, line, number, table, time } from './dom.js';

function pauseButtons({ consumer, pause }, { state }) {
  const act = (name, done, unchanged = `${consumer} was already ${done}.`) => async ({ reason }) => {
    const { changed } = await call(name, { consumer, reason });
    if (changed === null) throw new Error(`Consumer ${consumer} is not registered in this database.`);
    report(changed ? `${consumer} is ${done}. All daemons apply the change within 5 s.` : unchanged);
  };
  const resume = (why, unchanged) =>
    button('Resume', () => ask(`Resume ${consumer}?`, h('p', {}, why), 'Resume', act('resume', 'resumed', unchanged)));
  if (pause) return resume(pause);
  return [button('Pause', () => ask(`Pause ${consumer}?`, [
    h('p', {}, 'The consumer stays paused in all daemons, even after a restart. Queued messages with a TTL can still expire.'),
    h('label', {}, 'Reason', h('input', { name: 'reason', maxlength: 200 })),
  ], 'Pause', act('pause', 'paused'))), state === 'breaker open' && resume(
    'The messages that wait for the circuit breaker run at once. It opens again if they still fail.',
    `${consumer} tries its waiting messages within 5 s.`)];
}

// These are the members of a point in daemon.history.
const [PROCESSED, DUPLICATES, MEAN, P99, FAILURES, BACKLOG] = [0, 1, 2, 3, 4, 5];
const CARDS_MAX = 2;

function seriesOf({ consumer }, member) {
  const { consumers } = daemon.history;
  return Object.hasOwn(consumers, consumer) ? consumers[consumer].map((point) => point[member]) : [];
}

// `row` is what the database says of the consumer, if it is known.  A consumer that is not running counts nothing itself.
const parkedOf = (c, row) => c.parked ?? (row && row.waiting + row.failed + row.mismatch + row.unresolved);
const parkedLink = (c, row) => row && parkedOf(c, row)
  ? link('parked', { consumer: c.consumer }, number(parkedOf(c, row))) : number(parkedOf(c, row));

// The daemon judges, as for `inboxctl status`: see enum severity in src/stats/advice.h.
const toneOf = ({ severity }) => ['good', 'warn', 'warn', 'bad'][severity];
const troubleFirst = (all) => all.toSorted((a, b) => b.severity - a.severity);

// The reason of a consumer that is still consuming begins with a word such as "stalled".
function consumerBadge(c) {
  const word = c.state === 'consuming' && /^(\w+):/.exec(c.reason ?? '')?.[1];
  return badge(word ? `${c.state}, ${word}` : c.state, toneOf(c));
}

const diagnosis = (c) => [
  c.reason && h('p', { class: toneOf(c) }, c.reason),
  c.last_error && c.last_error !== c.reason &&
    h('p', { class: 'quiet' }, 'Last error, ', time(c.last_error_at), `: ${c.last_error}`),
  advice(c.next),
];

// `rows` are the consumers that the web UI's database knows.
export const isElsewhere = (c, rows) => Boolean(rows && c.database) && !rows.some((row) => row.consumer === c.consumer);
export const elsewhereNote = (c) => h('p', { class: 'warn' },
  `The messages of ${c.consumer} are in the database ${c.database}, which this web UI does not read. Parked there: `,
  `${number(c.parked)}. See `, code(`inboxctl parked --database ${c.database} --consumer ${c.consumer}`), '.');

const buildsOf = ({ consumer }) => daemon.status.builds.filter((b) => b.consumer === consumer);
const buildText = (b) => `${b.build}${b.version ? ` (${b.version})` : ''}${b.state === 'current' ? '' : `, ${b.state}`}`;

const buildLine = (b) => h('p', { class: b.warning ? 'warn' : 'quiet' }, `Plugin ${b.handler}, build ${buildText(b)}`,
  b.warning && `: ${[b.warning, b.reason, b.next].filter(Boolean).join('; ')}`);

function consumersTable(consumers, rowOf) {
  const trend = (tone, unit, values) =>
    h('span', { class: `trend ${tone}` }, line(unit, values), h('span', {}, number(values.at(-1))));
  return h('section', { id: 'consumers' }, h('h1', {}, 'Consumers'), table(consumers, {
    'Consumer': (c) => link('consumers', { consumer: c.consumer }, c.consumer),
    'State': (c) => consumerBadge(c),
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
    // The breaker of the whole consumer is in its state.
    ...(routes.some((r) => r.breaker === 'open') &&
      { 'Circuit breaker': (r) => badge(r.breaker, r.breaker === 'open' ? 'bad' : 'good') }),
  });
}

function consumerCard(c, row, rows) {
  const stepMs = daemon.history.step_ms, series = (member) => seriesOf(c, member);
  return h('section', { id: `consumer-${c.consumer}` },
    heading('h2', c.consumer, [consumerBadge(c), c.since && h('span', { class: 'quiet' }, 'since ', time(c.since))],
      row && pauseButtons(row, c)),
    h('div', {}, diagnosis(c), isElsewhere(c, rows) && elsewhereNote(c)),
    h('div', {}, c.waiting_groups && h('p', {}, `Longest-waiting groups: ${c.waiting_groups}`)),
    h('div', {}, buildsOf(c).map(buildLine)),
    facts({
      'Processed': number(c.processed),
      'Duplicates': number(c.duplicates),
      'Superseded': c.superseded ? number(c.superseded) : null,
      'Expired': c.expired ? number(c.expired) : null,
      'Parked': parkedLink(c, row),
      'Delayed': c.delayed ? link('parked', { consumer: c.consumer, state: 'delayed' }, number(c.delayed)) : null,
      'Waiting for a turn': c.parked_queued ? number(c.parked_queued) : null,
      'Waiting for a wake': c.asleep ? link('parked', { consumer: c.consumer, state: 'asleep' }, number(c.asleep)) : null,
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
    h('div', {}, routesTable(c)));
}

// Lists what `inboxctl status` prints below its tables.  Cards have their own diagnosis.
function notesSection(consumers, rows) {
  const { builds, schedules, warnings } = daemon.status;
  const note = (title, state, ...text) => h('article', {}, h('div', { class: 'row' }, h('h3', {}, title), state), text);
  const notes = [
    ...consumers.filter((c) => c.severity > 0).map((c) => note(link('consumers', { consumer: c.consumer }, c.consumer),
      consumerBadge(c), diagnosis(c), isElsewhere(c, rows) && elsewhereNote(c))),
    ...builds.filter((b) => b.warning && consumers.some((c) => c.consumer === b.consumer))
      .map((b) => note(b.consumer, null, buildLine(b))),
    ...schedules.filter((s) => s.state === 'late')
      .map((s) => note(`Schedule ${s.schedule}`, badge(s.state), h('p', {}, 'It was due at ', time(s.next_at), '.'))),
    ...warnings.map((w) => note(w.process, [badge(w.event, 'warn'), h('span', { class: 'quiet' }, time(w.at))],
      h('p', {}, w.reason), advice(w.next))),
  ];
  return h('div', {}, notes.length > 0 && h('section', { id: 'notes' }, h('h2', {}, 'What needs attention'), notes));
}

// The counters are shown also while the database is down.
export function consumersView({ consumers: rows }, query) {
  const consumers = troubleFirst(daemon.status.consumers), publishers = troubleFirst(daemon.status.publishers);
  const isTable = consumers.length > CARDS_MAX;
  const rowOf = (c) => rows?.find((row) => row.consumer === c.consumer);
  const chosen = consumers.find((c) => c.consumer === query.consumer);
  if (chosen)
    return [consumerCard(chosen, rowOf(chosen), rows), h('p', {}, link('consumers', {}, 'All consumers'))];
  return [
    isTable ? consumersTable(consumers, rowOf) : consumers.map((c) => consumerCard(c, rowOf(c), rows)),
    notesSection(isTable ? consumers : [], rows),
    publishers.length > 0 && h('section', { id: 'outbox' }, h('h2', {}, 'Outbox'), table(publishers, {
      'Publisher': (p) => p.publisher,
      'State': (p) => badge(p.state === 'running' && p.refused ? 'running, messages refused' : p.state, toneOf(p)),
      'In flight': (p) => number(p.in_flight),
      'Published': (p) => number(p.published),
      'Failed': (p) => number(p.failed),
      'Error': (p) => h('div', {}, p.error, advice(p.next)),
    })),
    !daemon.has_database && h('p', { class: 'quiet' }, 'Set web.database to see running, parked and handled messages.'),
  ];
}
