// SPDX-License-Identifier: MIT
// Draws the causes and the follow-ups of a message as a tree.  sql/functions/commands/search_chain.sql sets the limits.
import { badge, heading, rowLink } from './client.js';
import { code, duration, exactTime, h } from './dom.js';
import { destinationOf, remarksOn } from './search.js';

const CAUSE_CUTS = {
  repeated: 'The causes form a cycle: the next message appears twice.',
  depth: 'Earlier causes are not shown. Open the next message to see them.',
};
const EFFECT_CUTS = {
  repeated: 'This key appears more than once in the chain. Its follow-ups are shown only once.',
  depth: 'Further follow-ups are not shown. Open the message above to see them.',
  width: 'The message has more follow-ups than are shown. Search for its key or values to see more.',
};

function node(m, origin) {
  const offsetMs = new Date(m.at) - new Date(origin.at), destination = destinationOf(m);
  const remarks = m.id ? remarksOn(m) : ['The message is not in the history.'];
  return h('div', { class: 'node', 'aria-current': m === origin && 'true' },
    h('div', { class: 'row' }, h('b', {}, rowLink(m, destination ?? m.consumer ?? 'removed consumer')), badge(m.state),
      !destination && code(m.route ?? m.routing_key), h('span', { class: 'quiet' }, code(m.key)),
      m.at && h('span', { class: 'quiet end' },
        m === origin ? 'this message' : `${offsetMs < 0 ? '−' : '+'}${duration(Math.abs(offsetMs))}`, ' · ', exactTime(m.at))),
    remarks.length > 0 && h('div', { class: 'quiet remarks' }, remarks.map((remark) => h('span', {}, remark))));
}

function subtree(nodes, index) {
  const m = nodes[index], children = nodes.flatMap((child, i) => child.parent === index ? [subtree(nodes, i)] : []);
  if (m.cut) children.push(h('li', {}, h('p', { class: 'cut' }, EFFECT_CUTS[m.cut])));
  return h('li', {}, node(m, nodes[0]), children.length > 0 && h('ul', {}, children));
}

// The outer element is always there, so that the sections after it stay in place when the chain arrives.
export function chainSection(chain) {
  if (!chain || chain.causes.length + chain.nodes.length === 1) return h('div');
  const { causes, nodes } = chain;
  const tree = causes.reduceRight((below, m) => h('li', {}, node(m, nodes[0]), h('ul', {}, below)), subtree(nodes, 0));
  return h('div', {}, h('section', { id: 'chain' },
    heading('h2', 'Chain', h('span', { class: 'quiet' }, 'Causes and follow-ups of this message')),
    causes[0]?.cut && h('p', { class: 'cut' }, CAUSE_CUTS[causes[0].cut]), h('ul', {}, tree)));
}
