// SPDX-License-Identifier: MIT
// Draws the counts of the history, which cover all daemons of the database and outlast restarts.
import { address, heading } from './client.js';
import { duration, h, line, number, time } from './dom.js';

const RANGES = [['1 hour', 3600], ['6 hours', 21600], ['24 hours', 86400], ['7 days', 604800], ['30 days', 2592000], ['All', 0]];

// These are the members of a point of the function history_chart.
const [STEP, DONE, SKIPPED, RETRIED, SENT, MEAN_MS] = [0, 1, 2, 3, 4, 5];

function axis({ since, steps, step_s: stepS }) {
  const part = stepS < 900 ? [11, 16] : stepS < 21600 ? [5, 16] : [0, 10];
  const label = (share) => new Date(Date.parse(since) + 1000 * stepS * (steps - 1) * share).toISOString().slice(...part);
  return h('div', { class: 'axis quiet' }, [0, .25, .5, .75, 1].map((share) => h('span', {}, label(share).replace('T', ' '))));
}

function card({ consumer, points }, range) {
  const { steps, step_s: stepS } = range;
  const byStep = new Map(points.map((point) => [point[STEP], point]));
  const sum = (of) => points.reduce((total, point) => total + of(point), 0);
  const figure = (title, summary, unit, member, absent) => {
    const values = Array.from({ length: steps }, (_, i) => byStep.get(i)?.[member] ?? absent);
    const peak = `peak ${number(Math.max(...values))} ${unit}`, isWide = member === DONE;
    return h('figure', {},
      h('figcaption', { class: 'row' }, title, h('span', { class: 'end' }, isWide && `${peak}, total`), h('b', {}, summary)),
      line(unit, values), isWide ? axis(range) : h('div', { class: 'quiet' }, peak));
  };
  const counted = (title, member) => figure(title, number(sum((p) => p[member])), `in ${duration(1000 * stepS)}`, member, 0);
  const done = sum((p) => p[DONE]);
  return h('section', {}, h('h2', {}, consumer), h('div', { class: 'charts long' },
    counted('Processed', DONE), counted('Follow-ups', SENT),
    figure('Mean duration', done ? duration(sum((p) => p[DONE] * p[MEAN_MS]) / done) : '–', 'ms', MEAN_MS, null),
    counted('Processed after a retry', RETRIED), counted('Stale or superseded', SKIPPED)));
}

export const chartsView = ({ charts }, query) => [
  h('section', {},
    heading('h1', 'Handled messages', h('nav', { 'aria-label': 'Time range' }, RANGES.map(([name, seconds]) => h('a', {
      href: address('charts', { range_s: seconds }), 'aria-current': seconds === Number(query.range_s ?? 0) && 'true',
    }, name)))),
    h('p', { class: 'quiet' }, 'From ', time(charts.since),
      ` until now, in steps of ${duration(1000 * charts.step_s)}, for all daemons. The last step is incomplete.`),
    charts.uncounted_since && h('p', { class: 'warn' }, 'Messages since ', time(charts.uncounted_since), ' are not counted yet.'),
    charts.consumers.length === 0 && h('p', {}, 'No messages were counted in this time range. The charts need history.keep.')),
  charts.consumers.map((consumer) => card(consumer, charts)),
];
