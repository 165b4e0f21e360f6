// SPDX-License-Identifier: MIT
// Lists running messages, replays and the actions of operators.  These views change nothing.
import { badge, heading, link, messageLink, messages } from './client.js';
import { code, duration, h, number, table, time } from './dom.js';
import { keyButton } from './search.js';

const BATCH_SHOWN_MAX = 5; // Workers set this limit.

export const runningView = ({ running: { messages: rows, count, unreadable } }) => h('section', {},
  heading('h1', 'Running messages', h('span', { class: 'quiet' }, 'in this daemon, longest first')),
  rows.length === 0 ? unreadable === 0 && h('p', {}, 'No message is running.') : table(rows, {
    'Consumer': (m) => link('consumers', { consumer: m.consumer }, m.consumer),
    'Worker': (m) => h('span', {}, m.worker, h('span', { class: 'quiet' }, ` (pid ${m.pid})`)),
    'Key': (m) => keyButton(m.key) ?? 'none',
    ...(rows.some((m) => m.route) && { 'Route': (m) => code(m.route) }),
    'Runs as': (m) => ['call in flight', 'single message'][m.batch] ?? `batch of ${number(m.batch)}`,
    'Attempt': (m) => m.attempt,
    'Since': (m) => time(new Date(m.since_ms).toJSON()),
    'Duration': (m) => duration(m.running_ms),
  }),
  rows.some((m) => m.batch > BATCH_SHOWN_MAX) &&
    h('p', { class: 'quiet' }, `Only the first ${BATCH_SHOWN_MAX} messages of each batch are listed.`),
  count > rows.length && h('p', { class: 'quiet' }, `Showing ${rows.length} of ${messages(count)}.`),
  unreadable > 0 && h('p', { class: 'warn' }, `Busy workers not listed, for lack of System V shared memory: ${unreadable}.`));

export const replaysView = ({ replays }) => h('section', {}, h('h1', {}, 'Replays'),
  replays.length === 0 ? h('p', {}, 'No replay is recorded.') : table(replays, {
    'Replay': (r) => `#${r.id}`,
    'Consumer': (r) => r.consumer,
    'State': (r) => badge(r.state, r.parked > 0 ? 'warn' : undefined),
    'Progress': (r) => h('span', {},
      h('progress', { max: r.messages, value: r.messages - r.remaining, 'aria-label': `Replay ${r.id}` }),
      `${number(r.messages - r.remaining)} of ${number(r.messages)}`),
    'Done': (r) => number(r.done),
    ...(replays.some((r) => r.stale > 0) && { 'Stale': (r) => number(r.stale) }),
    ...(replays.some((r) => r.duplicates > 0) && { 'Duplicates': (r) => number(r.duplicates) }),
    'Parked': (r) => r.parked > 0 ? link('parked', { consumer: r.consumer }, number(r.parked)) : 0,
    'Skipped': (r) => number(r.skipped),
    'Follow-ups': (r) => r.follow_ups ? 'sent' : 'withheld',
    ...(replays.some((r) => r.effects.length > 0) && { 'Side effects': (r) => code(r.effects.join(', ')) }),
    'Started': (r) => time(r.started_at),
  }),
  replays.length === 100 && h('p', {}, link('replays', { before: replays.at(-1).id }, 'Older replays')),
  h('p', { class: 'quiet' }, 'To start, stop or resume a replay, use ', code('inboxctl replay'), '.'));

export const actionsView = ({ actions }) => h('section', {}, h('h1', {}, 'Operator actions'),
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
