// SPDX-License-Identifier: MIT
// Searches handled, parked and outgoing messages, and shows them as one timeline.
import { badge, go, heading, keepPrivate, rowLink } from './client.js';
import { button, choice, code, exactTime, form, h, parseTime, table, time } from './dom.js';
import { STATES } from './parked.js';

const PAGE = 50;
const RELATED_MAX = 10 * PAGE; // The function timeline sets this limit.
const OUTCOMES = ['done', 'stale', 'superseded', 'expired', ...STATES, 'outbox', 'sent', 'cancelled', 'withheld'];

// ---- from the form to a selection ----

// Reads NAME=VALUE pairs.  A value with spaces stands in double quotes, and a quote inside them is doubled.
function parseValues(text) {
  const values = new Map();
  const rest = text.replace(/\s*([^\s=]+)=(?:"((?:[^"]|"")+)"|([^\s"]\S*))/gy, (_, name, quoted, plain) => {
    if (values.has(name)) throw new Error(`The name ${name} can have only one value in a search.`);
    values.set(name, plain ?? quoted.replaceAll('""', '"'));
    return '';
  });
  if (rest.trim()) throw new Error('Write values as NAME=VALUE, such as order=17 or city="New York".');
  return values.size > 0 && Object.fromEntries(values);
}

const formatValue = (name, value) => `${name}=${/[\s"]/.test(value) ? `"${value.replaceAll('"', '""')}"` : value}`;

function selectionOf({ values = '', since = '', until = '', ...others }) {
  // PostgreSQL would refuse these characters with an error that quotes the search in its log.
  if (/[\0\p{Cs}]/u.test([values, ...Object.values(others)].join())) throw new Error('The search contains an invalid character.');
  const all = { ...others, values: parseValues(values), since: parseTime(since.trim()), until: parseTime(until.trim()) };
  if (all.text && !all.since) throw new Error('A search in message bodies needs a time range. Fill in "Since".');
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value));
}

const show = (request) => go('search', { q: keepPrivate({ request }) });

// A bare value belongs to the name in front of it, or to the only name there is, or else is a key.
function withName(input, names) {
  const value = input.values?.trim();
  if (!value || value.includes('=')) return input;
  const [, name, rest] = /^(\S+)\s+(.+)$/.exec(value) ?? [];
  if (names.includes(name)) return { ...input, values: formatValue(name, rest) };
  if (names.length === 1) return { ...input, values: formatValue(names[0], value) };
  return input.key ? input : { ...input, values: '', key: value };
}

// The form keeps what was typed, so that a search leaves nothing in another field.
function find(input, names = []) {
  try {
    show({ input, selection: selectionOf(withName(input, names)) });
  } catch (error) {
    show({ input, mistake: error.message });
  }
}

// Returns the input of the call "search", or nothing if there is no valid search.
export const searchInput = ({ request }) => request?.selection && { selection: request.selection, most: PAGE };

// ---- parts that other views use, too ----

// A link would carry the value in its address, so this is a button.
const findButton = (text, input) =>
  h('button', { type: 'button', class: 'find', title: 'Show the timeline', onclick: () => find(input) }, code(text));
export const keyButton = (key) => key ? findButton(key, { key }) : null;

// The database shows values with escapes, but finds them without.
const unescaped = (value) => value.replace(/(?:\\x[0-9a-f]{2})+|\\([\\,])/g, (escapes, plain) =>
  plain ?? new TextDecoder().decode(Uint8Array.from(escapes.split('\\x').slice(1), (hex) => parseInt(hex, 16))));
export const valueButtons = (values) => Object.entries(values ?? {})
  .map(([name, value]) => findButton(`${name}=${value}`, { values: formatValue(name, unescaped(value)) }));

// Returns null unless the row is an outgoing message.
export const destinationOf = (m) => m.attempts === null && m.kind !== 'inbox'
  ? `to ${[m.exchange, m.routing_key].filter(Boolean).join(' / ') || 'the broker'}` : null;

export const remarksOn = (m) => [
  m.detail && code(m.detail),
  m.result && ['result ', code(m.result)],
  m.build && `build ${m.build}${m.version ? ` (${m.version})` : ''}`,
  m.attempts > 1 && `${m.attempts} attempts`,
  m.next_at && ['due ', time(m.next_at)],
  m.replay && `replay #${m.replay}`,
  m.erased_at && 'erased',
].filter(Boolean);

// ---- the view ----

function searchForm({ names, consumers }, input) {
  const field = (label, name, placeholder, kind) =>
    h('label', { class: kind }, label, h('input', { name, placeholder, value: input[name], spellcheck: 'false' }));
  return form({ id: 'search' }, (typed) => find(typed, names),
    field('Values (NAME=VALUE)', 'values', names.map((name) => `${name}=…`).join(' ') || 'needs history.search', 'wide'),
    field('Key', 'key'), choice('Consumer', 'consumer', 'all', consumers, input.consumer), field('Route', 'route'),
    choice('Outcome', 'outcome', 'all', OUTCOMES, input.outcome), field('Text in the body', 'text', 'needs a time range', 'wide'),
    field('Since (UTC)', 'since', '2h, or a date'), field('Until (UTC)', 'until', 'now'),
    field('Build', 'build', 'id or version'),
    h('button', { class: 'primary' }, 'Find'));
}

const describe = ({ values = {}, ...others }) => [
  ...Object.entries(values).map(([name, value]) => formatValue(name, value)),
  ...Object.entries(others).filter(([name]) => name !== 'before').map(([name, value]) => `${name} ${value}`),
].join(', ');

function whyEmpty(selection, { names, without_history: withoutHistory }) {
  const unknown = Object.keys(selection.values ?? {}).find((name) => !names.includes(name));
  if (unknown) return `No consumer has the name "${unknown}" in history.search. Known names: ${names.join(', ') || 'none'}.`;
  if (selection.before) return 'No older message matches.';
  const unkept = withoutHistory.filter((name) => (selection.consumer ?? name) === name);
  return unkept.length === 0 ? 'No message matches.'
    : `No message matches. Handled messages are kept only with history.keep, which is not set for all of: ${unkept.join(', ')}.`;
}

function timeline(answer, request, searchable) {
  const rows = answer.filter((m) => m.kind !== 'unread');
  const { input, selection, newer } = request, matches = rows.filter((m) => m.is_match);
  const older = () => show({ input, selection: { ...selection, before: [matches[0].at, matches[0].id] }, newer: request });
  const isCut = rows.length - matches.length >= RELATED_MAX || rows.filter((m) => m.kind.startsWith('outbox')).length >= PAGE;
  return h('section', { id: 'timeline' },
    heading('h2', 'Timeline', [h('span', { class: 'quiet' }, 'oldest first'),
      matches.length >= PAGE && button('Older messages', older), newer && button('Newer messages', () => show(newer))]),
    describe(selection) && h('p', { id: 'searched', class: 'quiet' }, 'Searched for ', code(describe(selection))),
    isCut && h('p', { class: 'warn' }, 'Some follow-ups or outgoing messages may be missing. Narrow the search to see them.'),
    answer.filter((m) => m.kind === 'unread').map((m) => h('p', { class: 'warn' }, `${m.detail}.`)),
    rows.length === 0 ? h('p', {}, whyEmpty(selection, searchable)) : table(rows, {
      'Time': (m) => exactTime(m.at),
      'Consumer': (m) => m.consumer,
      'Outcome': (m) => badge(m.state),
      'Message': (m) => rowLink(m, code(destinationOf(m) ?? m.key ?? 'no key')),
      ...(rows.some((m) => m.route) && { 'Route': (m) => code(m.route) }),
      'Details': (m) => h('div', { class: 'quiet remarks' }, valueButtons(m.search),
        remarksOn(m).map((remark) => h('span', {}, remark))),
    }),
    h('p', { class: 'quiet' }, 'A message is listed once, however often it was sent. Duplicates are only counted: see Consumers.'));
}

export function searchView({ searchable, search }, { request }, errors) {
  return [
    h('section', {}, h('h1', {}, 'Search messages'), searchForm(searchable, request?.input ?? {}),
      h('div', { role: 'alert' }, request?.mistake && h('p', { class: 'bad' }, request.mistake))),
    search ? timeline(search, request, searchable)
      : request?.selection && !errors.search && h('p', { class: 'quiet' }, 'Searching…'),
  ];
}
