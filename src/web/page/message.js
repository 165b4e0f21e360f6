// SPDX-License-Identifier: MIT
// Shows one message, parked or handled, with its facts, its chain and its content.
import { chainSection } from './chain.js';
import { advice, badge, call, go, heading, link, messageLink, report } from './client.js';
import { ask, button, code, duration, exactTime, facts, h, number, time, visible } from './dom.js';
import { actionButtons } from './parked.js';
import { keyButton, valueButtons } from './search.js';
import { actionsSection, callSection, errorsSection } from './story.js';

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
    h('p', {}, 'An edited copy runs, and the original is discarded. A copy with a different key counts as a new message.'),
    isCut ? h('p', {}, 'The body is too large to edit here: use inboxctl parked edit.')
      : field(isText ? 'Body' : 'Body, as base64', 'body', body),
    head ? field('Properties and headers', 'head', head)
      : h('p', {}, 'The properties contain binary data, so they cannot be edited here.'),
  ], 'Run the copy', async (input) => {
    const changes = {};
    if (input.head !== head) changes.head = input.head;
    if (!isCut && input.body !== body)
      changes.body_base64 = isText ? toBase64(new TextEncoder().encode(input.body)) : input.body;
    if (Object.keys(changes).length === 0) throw new Error('Nothing was changed.');
    const { refused, copy } = await call('edit', { id, ...changes });
    if (refused) throw new Error(refused);
    go('message', { id: copy });
    report('This message is a copy of ', messageLink(id), '. The copy runs within seconds, or at its not_before time.');
  });
}

// The error of a statement is often the detail, too.
function attemptView(a) {
  const part = (name, text) => text && [h('p', { class: 'quiet' }, name), h('pre', {}, text)];
  return h('article', {},
    h('div', { class: 'row' }, h('h3', {}, `Attempt ${a.attempt}`), h('span', { class: 'quiet' }, time(a.at), ` on ${a.host}`,
      a.build && `, build ${a.build}${a.version ? ` (${a.version})` : ''}`)),
    h('p', {}, code(`${a.reason}: ${a.detail}`)),
    part('Last failed statement', a.statement), part(a.statement ? 'SQL error' : 'Error', a.error !== a.detail && a.error),
    part('Backtrace', a.backtrace), part('Output', a.output));
}

const contentSections = (message, body, command) => [
  h('section', {}, h('h2', {}, 'Properties and headers'), h('pre', { id: 'head' }, message.description)),
  h('section', {}, heading('h2', 'Body', h('span', { class: 'quiet' }, `${number(message.facts.body_size)} bytes`)),
    body.isCut && h('p', {}, 'The body is truncated. To get the whole body, run ', code(command)),
    h('pre', { id: 'body' }, body.text ?? escaped(body.bytes))),
];

const WAITS_FOR = {
  time: 'its scheduled time',
  turn: 'its turn',
  attempt: 'its next attempt',
  older: 'an older message of its entity',
  newer: 'a newer message, which runs in its place',
  wake: 'a success of its entity, or a call of the function wake',
};
const OUTCOMES = {
  done: 'It has been processed.',
  stale: 'It was skipped, because its entity has a newer version.',
  superseded: 'A newer message has run in its place.',
  expired: 'It has expired: its deadline had passed, so its handler did not run.',
};
const outcomeText = (outcome) => OUTCOMES[outcome] ?? `Its outcome is "${outcome}".`;

function whyGone({ outcome, done_at: doneAt }, last) {
  if (last?.action === 'erase') return 'An operator has erased it.';
  if (outcome) return outcomeText(outcome);
  if (['discard', 'edit'].includes(last?.action)) return 'It was discarded, and its retention period has ended.';
  return doneAt ? ['Its key has been done since ', time(doneAt), '. The history has no record of the message.']
    : 'A parked message is removed when it has been processed, or some time after it was discarded.';
}

const goneView = ({ facts: m, story }, id) => [
  h('section', {}, heading('h1', `Message #${id} is not parked${m.outcome || story.actions ? ' any more' : ''}`,
    m.outcome && badge(m.outcome)),
  h('p', {}, whyGone(m, story.actions?.at(-1)), ' ', m.handled && link('handled', { id: m.handled }, 'Show it in the history'))),
  actionsSection(story),
];

// The notice of an action says what was requested.  This says that it has not helped.
function relapse({ state }, { actions }) {
  const last = actions?.at(-1);
  return ['retry', 'resolve'].includes(last?.action) && ['failed', 'mismatch', 'unresolved'].includes(state) &&
    h('p', { id: 'relapse', class: 'bad' }, `It has run after the "${[last.action, last.detail].join(' ').trim()}" of `,
      time(last.at), `, and is ${state} now.`);
}

export function messageView({ message, chain }, query) {
  if (message.facts.is_gone) return goneView(message, query.id);
  const { facts: m, story } = message, body = bodyOf(message);
  const known = { ...m, takes_result: story.facts.takes_result, can_ask: story.facts.can_ask === true,
    is_freed: m.state !== 'mismatch' || story.facts.is_freed };
  return [
    h('section', {},
      heading('h1', `Message #${m.id}`, [badge(m.state), m.phase !== m.state && badge(m.phase)],
        actionButtons([known], m.seen, () => `message #${m.id}`),
        !['discarded', 'unresolved', 'calling'].includes(m.phase) && button('Edit', () => edit(message, body))),
      h('pre', { id: 'error' }, m.detail ? `${m.reason}: ${m.detail}` : m.reason),
      h('div', {}, relapse(m, story),
        m.state === 'mismatch' && h('p', {}, 'An earlier message had the same key but different content. ' +
          'All messages with this key: ', keyButton(m.key)),
        advice(message.next.replaceAll(' ID', ` ${m.id}`))),
      facts({
        'Consumer': link('parked', { consumer: m.consumer }, m.consumer),
        'Route': code(m.route),
        'Key': code(m.key) ?? 'none',
        'Queue': code(m.queue),
        'Exchange': code(m.exchange),
        'Routing key': code(m.routing_key),
        'SQLSTATE': code(m.sqlstate),
        'Waits for': WAITS_FOR[m.waits_for] ?? m.waits_for,
        'Group': code(m.group_name),
        'Effect': m.effect !== 'none' && m.effect,
        'Committed': time(m.committed_at),
        'Attempts': story.all_attempts > m.attempts ? `${story.all_attempts} in all, ${m.attempts} since its retry` : m.attempts,
        'Crashes': m.crashes || null,
        'Parked': time(m.parked_at),
        'Changed': time(m.changed_at),
        'Next attempt': time(m.next_at),
        'Not before': time(m.not_before),
        'Deadline': time(m.not_after),
        'Held back until': time(m.held_until),
        'Replaced by': messageLink(m.replaced_by),
        'Copy of': messageLink(m.original),
      })),
    callSection(story, m.id),
    actionsSection(story),
    chainSection(chain),
    m.last_attempts && h('section', { id: 'attempts' }, h('h2', {}, 'Last attempts'),
      m.effect === 'none' && h('p', {}, 'To run the message and roll back: ', code(`inboxctl try ${m.entry} --parked ${m.id}`)),
      m.last_attempts.map(attemptView)),
    contentSections(message, body, `inboxctl parked show ${m.id} --body`),
  ];
}

function whyNoContent(m) {
  if (m.erased_at) return 'An operator has erased the content of this message.';
  if (m.attempts === null) return 'The history records that a handler published this message, but not its content.';
  return m.body_size === null && 'The history does not have the content of this message.';
}

export function handledView({ handled, chain }, query) {
  if (handled === null)
    return h('section', {}, h('h1', {}, `Message #${query.id} is not in the history`),
      h('p', {}, 'Handled messages are deleted after the time set in history.keep.'));
  const m = handled.facts, isSent = m.attempts === null, noContent = whyNoContent(m);
  return [
    h('section', {},
      heading('h1', `${isSent ? 'Outgoing' : 'Handled'} message #${m.id}`, [badge(m.state), valueButtons(m.search)]),
      m.detail && h('pre', { id: 'error' }, m.detail),
      !isSent && m.state !== 'done' && h('p', {}, outcomeText(m.state)),
      facts({
        'Consumer': m.consumer,
        'Route': code(m.route),
        'Key': keyButton(m.key),
        'Message ID': code(m.message_id),
        'Exchange': code(m.exchange),
        'Routing key': code(m.routing_key),
        'Attempts': m.attempts,
        'Parked': time(m.parked_at),
        [isSent ? 'Created' : 'Started']: exactTime(m.at),
        'Duration': !isSent && duration(new Date(m.finished_at) - new Date(m.at)),
        'Due': time(m.next_at),
        'Host': m.host,
        'Build': code(m.build),
        'Version': m.version,
        'Replay': m.replay && link('replays', { before: m.replay + 1 }, `#${m.replay}`),
        'Replay of': m.replay_of && link('handled', { id: m.replay_of }, `#${m.replay_of}`),
        'Erased': time(m.erased_at),
        'Kept until': time(m.expires_at),
      }),
      noContent ? h('p', {}, noContent)
        : m.has_omitted && h('p', { class: 'warn' }, 'The content is incomplete, because history.omit has removed a part.')),
    callSection(handled.story),
    errorsSection(handled.story),
    actionsSection(handled.story),
    chainSection(chain),
    !noContent && contentSections(handled, bodyOf(handled), `inboxctl history ${m.id} --body`),
  ];
}
