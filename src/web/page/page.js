// SPDX-License-Identifier: MIT
// The views of the page.  The fragment of the address names one, and it is drawn again every two seconds.
import { ask, button, chart, code, facts, form, h, line, number, table, time, update, visible } from './dom.js';

const REFRESH_MS = 2000, TIMEOUT_MS = 60000;
const [header, main, trouble, notice] = ['header', 'main', '#trouble', '#notice'].map((s) => document.querySelector(s));
let daemon = null; // the last answer to the call "status"

async function call(name, input = {}, timeoutMs = TIMEOUT_MS) {
  const token = sessionStorage.getItem('token');
  const response = await fetch(`api/${name}`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', ...(token && { Authorization: `Bearer ${token}` }) },
    body: JSON.stringify(input),
    signal: AbortSignal.timeout(timeoutMs),
  }).catch(() => { throw new Error('inboxd does not answer'); });
  if (!response.ok) throw Object.assign(new Error((await response.text()).trim()), { status: response.status });
  return response.json();
}

const address = (view, query = {}) => `#${view}?${new URLSearchParams(Object.entries(query).filter(([, v]) => v))}`;
const link = (view, query, ...text) => h('a', { href: address(view, query) }, text);
const messageLink = (id) => id && link('message', { id }, `#${id}`);
const heading = (tag, text, beside, ...buttons) => h('div', { class: 'row' }, h(tag, {}, text), beside,
  h('div', { class: 'row end' }, daemon?.may_write && buttons));
const messages = (n) => `${number(n)} ${n === 1 ? 'message' : 'messages'}`;

const toneOf = (state) => /^(consuming|running)$/.test(state) ? 'good'
  : /^(waiting|starting|draining|pausing|held back|discarded)$|operator/.test(state) ? 'warn' : 'bad';
const badge = (state, tone = toneOf(state)) => h('span', { class: `state ${tone}` }, state);

function report(...text) {
  update(notice, text);
  notice.scrollIntoView({ block: 'nearest' });
  refresh();
}

// ---- consumers ----

function pauseButton({ consumer, pause }) {
  const act = (name, done) => async ({ reason }) => {
    const { changed } = await call(name, { consumer, reason });
    if (changed === null) throw new Error(`The database does not know ${consumer}.`);
    report(changed ? `${consumer} is ${done}. All daemons follow within 5 s.` : `${consumer} was ${done} already.`);
  };
  if (pause)
    return button('Resume', () => ask(`Resume ${consumer}?`, h('p', {}, pause), 'Resume', act('resume', 'resumed')));
  return button('Pause', () => ask(`Pause ${consumer}?`, [
    h('p', {}, 'It stays paused in all daemons, also over restarts. A time to live of its queue goes on expiring.'),
    h('label', {}, 'Reason', h('input', { name: 'reason', maxlength: 200 })),
  ], 'Pause', act('pause', 'paused')));
}

// The members of a point of the history.
const [PROCESSED, DUPLICATES, MEAN, P99, FAILURES, BACKLOG] = [0, 1, 2, 3, 4, 5];
const FAILING_MS = 60000, CARDS_MAX = 2;

function seriesOf({ consumer }, member) {
  const { consumers } = daemon.history;
  return Object.hasOwn(consumers, consumer) ? consumers[consumer].map((point) => point[member]) : [];
}

// row: what the database says of the consumer, if it is known.
const parkedOf = (c, row) => row ? row.waiting + row.failed + row.mismatch + row.unresolved : c.parked;
const parkedLink = (c, row) => row && parkedOf(c, row)
  ? link('parked', { consumer: c.consumer }, number(parkedOf(c, row))) : number(parkedOf(c, row));

// A consumer is green only if its messages succeed.
function consumerBadge(c, row) {
  if (c.state !== 'consuming') return badge(c.state);
  if (seriesOf(c, FAILURES).slice(-FAILING_MS / daemon.history.step_ms).some(Boolean))
    return badge('consuming, messages fail', 'bad');
  return parkedOf(c, row) ? badge('consuming, messages parked', 'warn') : badge(c.state);
}

function consumersTable(consumers, rowOf) {
  const trend = (tone, unit, values) =>
    h('span', { class: `trend ${tone}` }, line(unit, values), h('span', {}, number(values.at(-1))));
  return h('section', { id: 'consumers' }, h('h1', {}, 'Consumers'), table(consumers, {
    'Consumer': (c) => link('consumers', { consumer: c.consumer }, c.consumer),
    'State': (c) => consumerBadge(c, rowOf(c)),
    'Processed/s': (c) => trend('processed', '/s', seriesOf(c, PROCESSED)),
    'Failures/s': (c) => trend('bad', '/s', seriesOf(c, FAILURES)),
    'Backlog': (c) => trend('warn', 'messages', seriesOf(c, BACKLOG)),
    'Parked': (c) => parkedLink(c, rowOf(c)),
    'Workers': (c) => `${c.workers_running} of ${c.workers}`,
  }));
}

function consumerCard(c, row) {
  const stepMs = daemon.history.step_ms, series = (member) => seriesOf(c, member);
  return h('section', { id: `consumer-${c.consumer}` },
    heading('h2', c.consumer, [consumerBadge(c, row), c.since && h('span', { class: 'quiet' }, 'since ', time(c.since))],
      row && pauseButton(row)),
    h('div', {}, c.reason && h('p', { class: 'warn' }, c.reason)),
    h('div', {}, c.waiting_groups && h('p', {}, `Groups that wait longest: ${c.waiting_groups}`)),
    facts({
      'Processed': number(c.processed),
      'Duplicates': number(c.duplicates),
      'Superseded': c.superseded ? number(c.superseded) : null,
      'Parked': parkedLink(c, row),
      'Delayed': c.delayed ? link('parked', { consumer: c.consumer, state: 'delayed' }, number(c.delayed)) : null,
      'Late': c.late_s >= 60 ? `${number(c.late_s)} s` : null,
      'Queued': number(c.queued),
      'In flight': number(c.in_flight),
      'Workers': `${c.workers_running} of ${c.workers}`,
    }, 'numbers'),
    h('div', { class: 'charts' },
      chart('Processed', '/s', series(PROCESSED), stepMs),
      chart('Duplicates', '/s', series(DUPLICATES), stepMs),
      chart('Latency, p99', 'ms', series(P99), stepMs, `mean ${number(series(MEAN).at(-1))} ms`),
      chart('Failures', '/s', series(FAILURES), stepMs),
      chart('Backlog', 'messages', series(BACKLOG), stepMs)),
    c.last_error && h('p', { class: 'quiet' }, 'Last error, ', time(c.last_error_at), `: ${c.last_error}`));
}

// The counters are shown also while the database is away.
function consumersView(rows, query) {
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
    !daemon.has_database && h('p', { class: 'quiet' }, 'Set web.database to see parked messages here.'),
  ];
}

// ---- parked messages ----

const STATES = ['waiting', 'failed', 'mismatch', 'unresolved', 'delayed', 'discarded'];
const ACTIONS = [
  { name: 'retry', verb: 'Retry', done: 'Retried', states: ['waiting', 'failed', 'delayed'],
    effect: 'The handler runs again now. If it has committed work, that work is repeated.' },
  { name: 'resolve-done', verb: 'Resolve as done', done: 'Resolved', states: ['unresolved'],
    effect: 'You confirm that the effect outside has happened, or that the committed work is complete.' +
      ' What is missing stays missing.' },
  { name: 'resolve-again', verb: 'Call again', done: 'Resolved', states: ['unresolved'],
    effect: 'The call or the program runs again. An effect that has happened, and committed work, happen twice.' },
  { name: 'discard', verb: 'Discard', done: 'Discarded', states: STATES.slice(0, -1),
    effect: 'The work is not done, and messages that wait behind go on. You can restore until the retention is over.' },
  { name: 'restore', verb: 'Restore', done: 'Restored', states: ['discarded'],
    effect: 'A delayed message runs at its time. Others do not run yet: retry or edit afterwards.' },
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
const actionButtons = (state, ids, which) => ACTIONS.filter((a) => a.states.includes(state)).map((a) =>
  button(a.verb, () => ask(`${a.verb}: ${which}?`, h('p', {}, a.effect), a.verb, () => change(a, ids))));

function parkedView(groups, query) {
  const choice = (label, name, any, values) => h('label', {}, label, h('select', { name },
    h('option', { value: '' }, any), values.map((value) => h('option', { selected: value === query[name] }, value))));
  const names = new Set([...daemon.status.consumers, ...groups, query].map((c) => c.consumer).filter(Boolean));
  return h('section', {}, h('h1', {}, 'Parked messages by error'),
    form({ class: 'row' }, (input) => { location.hash = address('parked', input); },
      choice('Consumer', 'consumer', 'all', [...names]), choice('State', 'state', 'all but delayed and discarded', STATES),
      h('label', {}, 'Key', h('input', { name: 'key', value: query.key })), h('button', {}, 'Find')),
    groups.length === 0 ? h('p', {}, 'No such message is parked.') : table(groups, {
      'Messages': (g) => number(g.messages),
      'Error': ({ consumer, state, kind, reason, pattern }) =>
        link('group', { consumer, state, kind, key: query.key }, code(pattern ? `${reason}: ${pattern}` : reason)),
      'Consumer': (g) => g.consumer,
      ...(groups.some((g) => g.route) && { 'Route': (g) => code(g.route) }),
      'State': (g) => badge(g.state),
      'First seen': (g) => time(g.oldest),
      'Last seen': (g) => time(g.newest),
    }),
    groups[0]?.groups > groups.length && h('p', {}, `These are the largest of ${number(groups[0].groups)} groups.`));
}

function groupView(group, query) {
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
    last < group.last && h('p', {}, link('group', { ...query, after: last }, 'Next messages')));
}

// ---- one message ----

const toBase64 = (bytes) => btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));

// text is null unless the body is UTF-8.
function bodyOf(message) {
  const bytes = Uint8Array.from(atob(message.body_base64), (c) => c.charCodeAt(0));
  const isCut = bytes.length < message.facts.body_size;
  try {
    const text = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes, { stream: isCut });
    return { bytes, isCut, text };
  } catch {
    return { bytes, isCut, text: null };
  }
}

const escaped = (bytes) => Array.from(bytes, (byte) => byte >= 0x20 && byte < 0x7f && byte !== 0x5c
  ? String.fromCharCode(byte) : `\\x${byte.toString(16).padStart(2, '0')}`).join('');

// Only the parts that were changed are sent.  A text field drops CR and hides some characters, so a body with such
// characters is edited as base64.
function edit({ facts: { id }, head }, { bytes, isCut, text }) {
  const isText = text !== null && visible(text) === text, body = isText ? text : toBase64(bytes);
  const field = (label, name, value) =>
    h('label', {}, label, h('textarea', { name, rows: 9, spellcheck: 'false' }, new Text(value)));
  ask(`Edit message #${id}`, [
    h('p', {}, 'A changed copy runs in its place, and the original is discarded. With another key it is another message.'),
    isCut ? h('p', {}, 'The body is too large to edit here: use inboxctl parked edit.')
      : field(isText ? 'Body' : 'Body, as base64', 'body', body),
    head ? field('Properties and headers', 'head', head) : h('p', {}, 'Its properties are not text, and stay as they are.'),
  ], 'Run the copy', async (input) => {
    const changes = {};
    if (input.head !== head) changes.head = input.head;
    if (!isCut && input.body !== body)
      changes.body_base64 = isText ? toBase64(new TextEncoder().encode(input.body)) : input.body;
    if (Object.keys(changes).length === 0) throw new Error('Nothing was changed.');
    const { refused, copy } = await call('edit', { id, ...changes });
    if (refused) throw new Error(refused);
    history.pushState(null, '', address('message', { id: copy }));
    navigate();
    report('This is the copy of ', messageLink(id), '. It runs within seconds, or at its not_before.');
  });
}

// The error of a statement is often the detail, too.
function attemptView(a) {
  const part = (name, text) => text && [h('p', { class: 'quiet' }, name), h('pre', {}, text)];
  return h('article', {},
    h('div', { class: 'row' }, h('h3', {}, `Attempt ${a.attempt}`), h('span', { class: 'quiet' }, time(a.at), ` on ${a.host}`)),
    h('p', {}, code(`${a.reason}: ${a.detail}`)),
    part('Last failed statement', a.statement), part('Its error', a.error !== a.detail && a.error), part('Output', a.output));
}

function messageView(message, query) {
  if (message === null)
    return h('section', {}, h('h1', {}, `Message #${query.id} is not parked`),
      h('p', {}, 'A message leaves when its work is done. A discarded one leaves when the retention is over.'));
  const m = message.facts, body = bodyOf(message);
  return [
    h('section', {},
      heading('h1', `Message #${m.id}`, badge(m.state), actionButtons(m.state, [m.id], `message #${m.id}`),
        !['discarded', 'unresolved'].includes(m.state) && button('Edit', () => edit(message, body))),
      h('pre', { id: 'error' }, `${m.reason}: ${m.detail}`),
      m.state === 'mismatch' && h('p', {}, 'Another message with this key came first. Discard this one, or edit it and ' +
        'give it a key of its own.'),
      facts({
        'Consumer': link('parked', { consumer: m.consumer }, m.consumer),
        'Route': code(m.route),
        'Key': code(m.key) ?? 'none',
        'Queue': code(m.queue),
        'Exchange': code(m.exchange),
        'Routing key': code(m.routing_key),
        'SQLSTATE': code(m.sqlstate),
        'Attempts': m.attempts,
        'Crashes': m.crashes || null,
        'Parked': time(m.parked_at),
        'Changed': time(m.changed_at),
        'Next attempt': time(m.next_at),
        'Copy of': messageLink(m.original),
      })),
    m.last_attempts && h('section', { id: 'attempts' }, h('h2', {}, 'Last attempts'),
      h('p', {}, 'To run it and roll back: ', code(`inboxctl try ${m.entry} --parked ${m.id}`)),
      m.last_attempts.map(attemptView)),
    h('section', {}, h('h2', {}, 'Properties and headers'), h('pre', { id: 'head' }, message.description)),
    h('section', {}, heading('h2', 'Body', h('span', { class: 'quiet' }, `${number(m.body_size)} bytes`)),
      body.isCut && h('p', {}, 'This is its beginning. For all of it: ', code(`inboxctl parked show ${m.id} --body`)),
      h('pre', { id: 'body' }, body.text ?? escaped(body.bytes))),
  ];
}

// ---- actions ----

const actionsView = (actions) => h('section', {}, h('h1', {}, 'What operators have done'),
  actions.length === 0 ? h('p', {}, 'No action is recorded.') : table(actions, {
    'When': (a) => time(a.at),
    'Who': (a) => a.person,
    'Role': (a) => a.role,
    'Action': (a) => a.action,
    'Consumer': (a) => a.consumer,
    'Message': (a) => messageLink(a.parked),
    'Key': (a) => code(a.key),
    'Detail': (a) => code(a.detail),
  }),
  actions.length === 100 && h('p', {}, link('actions', { before: actions.at(-1).id }, 'Older actions')));

// ---- the frame ----

const VIEWS = new Map([
  ['consumers', { tab: 'Consumers', source: 'consumers', draw: consumersView, hasCounters: true }],
  ['parked', { tab: 'Parked', source: 'groups', draw: parkedView }],
  ['group', { tab: 'Parked', source: 'group', draw: groupView }],
  ['message', { tab: 'Parked', source: 'message', draw: messageView }],
  ['actions', { tab: 'Actions', source: 'actions', draw: actionsView }],
]);

// The view that is shown, with the last answer and errors.  Each refresh has a new one, which voids older requests.
let shown = {};

function drawHeader(tab) {
  const tabs = daemon?.has_database ? ['Consumers', 'Parked', 'Actions'] : [];
  document.title = `${tab} · inboxd`;
  update(header, h('img', { src: 'icon.svg', alt: '', width: 26, height: 26 }), h('b', {}, 'inboxd'),
    h('nav', {}, tabs.map((t) => h('a', { href: `#${t.toLowerCase()}`, 'aria-current': t === tab && 'page' }, t))),
    daemon && h('span', { class: 'quiet end' },
      [daemon.host, daemon.person, !daemon.may_write && 'read-only'].filter(Boolean).join(' · ')),
    daemon && sessionStorage.getItem('token') && button('Sign out', () => askForToken()));
}

function askForToken(why) {
  update(trouble, sessionStorage.getItem('token') && why);
  sessionStorage.removeItem('token');
  daemon = null;
  shown = {};
  drawHeader('Sign in');
  update(notice);
  main.className = '';
  const input = h('input', { name: 'token', type: 'password', required: true, pattern: ' *[!-~]+ *' });
  main.replaceChildren(h('section', {}, h('h1', {}, 'Sign in'),
    h('p', {}, 'Your token is what follows the colon in your line of web.token_file.'),
    form({ class: 'row' }, ({ token }) => {
      sessionStorage.setItem('token', token.trim());
      navigate();
    }, h('label', {}, 'Token', input), h('button', { class: 'primary' }, 'Sign in'))));
  input.focus();
}

function draw() {
  const { view, query, answer, errors } = shown;
  const error = errors.status ?? errors[view.source];
  drawHeader(view.tab);
  update(trouble, error);
  main.classList.toggle('stale', Boolean(view.hasCounters ? errors.status : error));
  if (daemon && (view.hasCounters || answer !== undefined)) update(main, view.draw(answer, query));
  else update(main, !error && h('p', { class: 'quiet' }, 'Loading…'));
}

// Repeats a call until another view is shown.  A slow call is repeated less often, and a hidden page rests.
async function follow(name, timeoutMs, take) {
  for (const mine = shown; mine === shown;) {
    const begun = performance.now();
    const { answer, error } = await call(name, mine.query, timeoutMs).then((answer) => ({ answer }), (error) => ({ error }));
    if (mine !== shown) return;
    if (error?.status === 401) return askForToken(error.message);
    mine.errors[name] = error?.message;
    if (!error) take(answer);
    draw();
    const restMs = Math.min(REFRESH_MS + (error ? 0 : 10 * (performance.now() - begun)), TIMEOUT_MS);
    await new Promise((resolve) => setTimeout(() => requestAnimationFrame(resolve), restMs));
  }
}

function refresh() {
  let isFollowed = false;
  if (!shown.view) return;
  shown = { ...shown };
  follow('status', 5 * REFRESH_MS, (status) => {
    daemon = status;
    if (isFollowed || (shown.view.hasCounters && !daemon.has_database)) return;
    isFollowed = true;
    follow(shown.view.source, TIMEOUT_MS, (answer) => { shown.answer = answer; });
  });
}

function navigate() {
  const [name, query] = location.hash.slice(1).split('?');
  shown = { view: VIEWS.get(name) ?? VIEWS.get('consumers'), query: Object.fromEntries(new URLSearchParams(query)), errors: {} };
  document.querySelector('dialog').close();
  update(notice);
  update(main);
  if (daemon) main.focus();
  refresh();
}

addEventListener('hashchange', navigate);
navigate();
