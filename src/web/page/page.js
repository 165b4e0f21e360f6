// SPDX-License-Identifier: MIT
// The frame of the web UI.  The fragment of the address names a view, which is drawn again every two seconds.
import { actionsView, replaysView, runningView } from './activity.js';
import { chartsView } from './charts.js';
import { TIMEOUT_MS, call, daemon, privateQueries, setDaemon } from './client.js';
import { consumersView } from './consumers.js';
import { button, form, h, update } from './dom.js';
import { handledView, messageView } from './message.js';
import { groupView, parkedView } from './parked.js';
import { searchInput, searchView } from './search.js';

const REFRESH_MS = 2000;
const [header, main, trouble, gaps, notice, dialog] =
  ['header', 'main', '#trouble', '#gaps', '#notice', 'dialog'].map((s) => document.querySelector(s));

// A view is drawn when the call `source` has answered.  Its `extra` call follows, and may be slow or fail without hiding
// the view.  A search runs only once, because it can be expensive.
const chainOf = (kind) => ({ name: 'chain', inputOf: ({ id }) => ({ kind, id }) });
const VIEWS = new Map([
  ['consumers', { tab: 'Consumers', source: 'consumers', draw: consumersView, hasCounters: true }],
  ['running', { tab: 'Running', source: 'running', draw: runningView }],
  ['parked', { tab: 'Parked', source: 'groups', draw: parkedView,
    extra: { name: 'consumers', inputOf: () => ({}), isOnce: true } }],
  ['group', { tab: 'Parked', source: 'group', draw: groupView }],
  ['message', { tab: 'Parked', source: 'message', draw: messageView, extra: chainOf('parked') }],
  ['search', { tab: 'Search', source: 'searchable', draw: searchView,
    extra: { name: 'search', inputOf: searchInput, isOnce: true } }],
  ['handled', { tab: 'Search', source: 'handled', draw: handledView, extra: chainOf('history') }],
  ['charts', { tab: 'Charts', source: 'charts', draw: chartsView }],
  ['replays', { tab: 'Replays', source: 'replays', draw: replaysView }],
  ['actions', { tab: 'Actions', source: 'actions', draw: actionsView }],
]);
const TABS = [...new Set([...VIEWS.values()].map((view) => view.tab))];

// The view that is shown, with the last answer and errors.  Each refresh has a new one, which voids older requests.
let shown = {};

function drawHeader(tab) {
  const tabs = daemon?.has_database ? TABS : [];
  document.title = `${tab} · inboxd`;
  update(header, h('img', { src: 'icon.svg', alt: '', width: 26, height: 26 }), h('b', {}, 'inboxd'),
    h('nav', {}, tabs.map((t) => h('a', { href: `#${t.toLowerCase()}`, 'aria-current': t === tab && 'page' }, t))),
    daemon && h('span', { class: 'quiet end' },
      [daemon.host, daemon.person, !daemon.may_write && 'read-only'].filter(Boolean).join(' · ')),
    daemon && sessionStorage.getItem('token') && button('Sign out', () => askForToken()));
  update(gaps, daemon?.status.database_problems.map((d) => `Database ${d.database}: ${d.reason}. Next: ${d.next}.`).join('\n'));
}

function askForToken(why) {
  update(trouble, sessionStorage.getItem('token') && why);
  sessionStorage.removeItem('token');
  setDaemon(null);
  privateQueries.clear();
  shown = {};
  dialog.close();
  dialog.replaceChildren();
  drawHeader('Sign in');
  update(notice);
  main.className = '';
  const input = h('input', { name: 'token', type: 'password', required: true, pattern: ' *[!-~]+ *' });
  main.replaceChildren(h('section', {}, h('h1', {}, 'Sign in'),
    h('p', {}, 'Enter your token: the text after the colon in your line of web.token_file.'),
    form({ class: 'row' }, ({ token }) => {
      sessionStorage.setItem('token', token.trim());
      navigate();
    }, h('label', {}, 'Token', input), h('button', { class: 'primary' }, 'Sign in'))));
  input.focus();
}

function draw() {
  const { view, query, answers, errors } = shown;
  const error = errors.status ?? errors[view.source];
  drawHeader(view.tab);
  update(trouble, error ?? errors[view.extra?.name]);
  main.classList.toggle('stale', Boolean(view.hasCounters ? errors.status : error));
  if (daemon && (view.hasCounters || view.source in answers)) update(main, view.draw(answers, query, errors));
  else update(main, !error && h('p', { class: 'quiet' }, 'Loading…'));
}

// Repeats a call until another view is shown.  A slow call is repeated less often, and a hidden page rests.
async function follow(name, input, take, { timeoutMs, isOnce } = {}) {
  for (const mine = shown; mine === shown;) {
    const begun = performance.now();
    const { answer, error } = await call(name, input, timeoutMs).then((answer) => ({ answer }), (error) => ({ error }));
    if (mine !== shown) return;
    mine.errors[name] = error?.message;
    if (!error) take(answer);
    draw();
    if (isOnce) return;
    const isOutage = error && name !== mine.view.extra?.name;
    const restMs = Math.min(REFRESH_MS + (isOutage ? 0 : 10 * (performance.now() - begun)), TIMEOUT_MS);
    await new Promise((resolve) => setTimeout(() => requestAnimationFrame(resolve), restMs));
  }
}

function followView({ view: { source, extra }, query, answers }) {
  let input = extra?.inputOf(query);
  follow(source, query, (answer) => {
    answers[source] = answer;
    if (input) follow(extra.name, input, (more) => { answers[extra.name] = more; }, extra);
    input = null;
  });
}

function refresh() {
  let isFollowed = false;
  if (!shown.view) return;
  shown = { ...shown };
  follow('status', {}, (status) => {
    setDaemon(status);
    if (isFollowed || (shown.view.hasCounters && !daemon.has_database)) return;
    isFollowed = true;
    followView(shown);
  }, { timeoutMs: 5 * REFRESH_MS });
}

function navigate() {
  const [name, parameters] = location.hash.slice(1).split('?');
  const view = VIEWS.get(name) ?? VIEWS.get('consumers'), query = Object.fromEntries(new URLSearchParams(parameters));
  // Without its key, a view would offer actions on more messages than the operator has selected.
  if (query.q && !privateQueries.has(query.q)) {
    history.replaceState(null, '', `#${view.tab.toLowerCase()}`);
    navigate();
    update(notice, 'Searches are not saved in the address. Enter your search again.');
    return;
  }
  shown = { view, query: { ...query, ...privateQueries.get(query.q) }, answers: {}, errors: {} };
  dialog.close();
  update(notice);
  update(main);
  if (daemon) main.focus();
  refresh();
}

addEventListener('hashchange', navigate);
addEventListener('refresh', refresh);
addEventListener('denied', ({ detail }) => shown.view && askForToken(detail));
navigate();
