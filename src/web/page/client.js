// SPDX-License-Identifier: MIT
// Provides what all views share: calls to the daemon, addresses, links and badges.
import { h, number, update } from './dom.js';

export const TIMEOUT_MS = 60000;

// Holds the last answer to the call "status".
export let daemon = null;
export const setDaemon = (status) => { daemon = status; };

export async function call(name, input = {}, timeoutMs = TIMEOUT_MS) {
  const token = sessionStorage.getItem('token');
  const response = await fetch(`api/${name}`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', ...(token && { Authorization: `Bearer ${token}` }) },
    body: JSON.stringify(input),
    signal: AbortSignal.timeout(timeoutMs),
  }).catch(() => { throw new Error('inboxd is not responding'); });
  if (response.ok) return response.json();
  const why = (await response.text()).trim();
  // An answer to an earlier token must not end a new visit.
  if (response.status === 401 && token === sessionStorage.getItem('token'))
    dispatchEvent(new CustomEvent('denied', { detail: why }));
  throw new Error(why);
}

// Searched values stay in the memory of this tab, so that the browser's history never has them.  An address refers to
// them by its parameter `q`, which is random so that it finds nothing after a reload.
export const privateQueries = new Map();

export function keepPrivate(values) {
  const q = crypto.getRandomValues(new Uint32Array(1))[0].toString(36);
  privateQueries.set(q, values);
  return q;
}

export const address = (view, query = {}) => `#${view}?${new URLSearchParams(Object.entries(query).filter(([, v]) => v))}`;
export const link = (view, query, ...text) => h('a', { href: address(view, query) }, text);
export const messageLink = (id) => id && link('message', { id }, `#${id}`);
export const heading = (tag, text, beside, ...buttons) => h('div', { class: 'row' }, h(tag, {}, text), beside,
  h('div', { class: 'row end' }, daemon?.may_write && buttons));
export const messages = (n) => `${number(n)} ${n === 1 ? 'message' : 'messages'}`;

// A state that is not listed has no color.
const TONES = {
  good: ['done', 'finished', 'running'],
  warn: ['waiting', 'delayed', 'outbox', 'unconfirmed', 'stopped', 'discarded', 'expired', 'late', 'behind', 'calling'],
  bad: ['failed', 'mismatch', 'unresolved'],
};
const toneOf = (state) => Object.keys(TONES).find((tone) => TONES[tone].includes(state)) ?? 'quiet';
export const badge = (state, tone = toneOf(state)) => h('span', { class: `state ${tone}` }, state);

// Shows the commands of an advice as code.
export const advice = (next) => next && h('p', { class: 'next' }, h('b', {}, 'Next: '),
  next.split('`').map((part, i) => i % 2 ? h('code', {}, part) : part));

// Links to a row of a timeline.  Rows of the inbox and the outbox have no view, so they get the plain text.
export function rowLink({ kind, id }, text) {
  const view = { history: 'handled', parked: 'message' }[kind];
  return view ? link(view, { id }, text) : text;
}

// Shows another view at once, so that a notice can follow.
export function go(view, query) {
  history.pushState(null, '', address(view, query));
  dispatchEvent(new Event('hashchange'));
}

// Shows the result of an action, and loads the view again.
export function report(...text) {
  const notice = document.querySelector('#notice');
  if (!daemon) return; // The token was lost during the action.
  update(notice, text);
  notice.scrollIntoView({ block: 'nearest' });
  dispatchEvent(new Event('refresh'));
}
