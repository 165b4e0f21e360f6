// SPDX-License-Identifier: MIT
// Elements of the page.  Strings become text nodes only, so no message can add markup.

// Escapes characters that look like nothing, or that reorder the text around them.
export const visible = (text) => text.replace(/(?![\n\t])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu,
  (c) => `\\u{${c.codePointAt(0).toString(16)}}`);

const isThere = (value) => value !== null && value !== undefined && value !== false;
const nodesOf = (children) => children.flat(Infinity).filter(isThere)
  .map((child) => child instanceof Node ? child : new Text(visible(String(child))));

// An element.  Attributes and children that are null, undefined or false are left out.
export function h(tag, { onclick, onsubmit, ...attributes } = {}, ...children) {
  const element = tag === 'svg' || tag === 'path'
    ? document.createElementNS('http://www.w3.org/2000/svg', tag) : document.createElement(tag);
  for (const [name, value] of Object.entries(attributes))
    if (isThere(value)) element.setAttribute(name, value);
  element.append(...nodesOf(children));
  return Object.assign(element, { onclick, onsubmit });
}

// Gives an element these children.  Nodes that can stay do, with their focus, selection and input.
export function update(parent, ...children) {
  const wanted = nodesOf(children);
  while (parent.childNodes.length > wanted.length) parent.lastChild.remove();
  wanted.forEach((node, i) => {
    const old = parent.childNodes[i];
    if (!old) {
      parent.append(node);
    } else if (old.nodeName !== node.nodeName || old.id !== node.id) {
      old.replaceWith(node);
    } else if (node instanceof Text) {
      if (old.data !== node.data) old.data = node.data;
    } else {
      for (const name of old.getAttributeNames()) if (!node.hasAttribute(name)) old.removeAttribute(name);
      for (const { name, value } of node.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
      Object.assign(old, { onclick: node.onclick, onsubmit: node.onsubmit });
      update(old, ...node.childNodes);
    }
  });
}

export const number = (n) => n?.toLocaleString('en', { maximumFractionDigits: n < 100 ? 1 : 0 }) ?? '–';
export const code = (text) => text ? h('code', {}, text) : null;
export const button = (text, onclick) => h('button', { type: 'button', onclick }, text);
export const time = (at, length = 19) => at && h('time', { datetime: at },
  new Date(at).toJSON() ? `${new Date(at).toJSON().slice(0, length).replace('T', ' ')} UTC` : at); // It may be "infinity".
export const exactTime = (at) => time(at, 23);

export function duration(ms) {
  const [unit, size] = [['d', 86400000], ['h', 3600000], ['min', 60000], ['s', 1000]].find(([, n]) => ms >= n) ?? ['ms', 1];
  return `${number(ms / size)} ${unit}`;
}

const UNITS_MS = { s: 1000, m: 60000, h: 3600000, d: 86400000 };

// Reads a time or an age from a form.
export function parseTime(text) {
  if (!text) return null;
  const ago = /^(\d{1,5}) *([smhd])$/.exec(text);
  if (ago) return new Date(Date.now() - ago[1] * UNITS_MS[ago[2]]).toISOString();
  const [, day, clock = '00:00'] = /^(\d{4}-\d\d-\d\d)(?:[ T]([\d:.]+))?(?:Z| UTC)?$/.exec(text) ?? [];
  const at = new Date(`${day}T${clock}Z`).toJSON();
  if (!at?.startsWith(day)) throw new Error('Write a time in UTC, such as 2026-01-31 12:00, or an age, such as 30m, 2h or 7d.');
  return at;
}

export const choice = (label, name, any, values, chosen) => h('label', {}, label, h('select', { name },
  h('option', { value: '' }, any), values.map((value) => h('option', { selected: value === chosen }, value))));

// With autocomplete, the browser would store the input in its profile.
export function form(attributes, submit, ...children) {
  const onsubmit = (event) => {
    event.preventDefault();
    submit(Object.fromEntries(new FormData(event.target)));
  };
  return h('form', { autocomplete: 'off', ...attributes, onsubmit }, children);
}

export const facts = (pairs, kind) => h('dl', { class: kind }, Object.entries(pairs)
  .map(([name, value]) => isThere(value) && h('div', {}, h('dt', {}, name), h('dd', {}, value))));

// columns: for each heading, a function that makes the cell of a row.
export const table = (rows, columns) => h('table', {},
  h('thead', {}, h('tr', {}, Object.keys(columns).map((name) => h('th', { scope: 'col' }, name)))),
  h('tbody', {}, rows.map((row) => h('tr', {},
    Object.entries(columns).map(([name, cell]) => h('td', { 'data-name': name }, cell(row)))))));

const stepsOf = (values) => Math.max(values.length - 1, 30);
const peakOf = (values) => Math.max(0, ...values);

// The newest value is on the right, and null is a gap.
export function line(unit, values) {
  const steps = stepsOf(values), peak = peakOf(values);
  const runs = [[]];
  values.forEach((value, i) => value === null ? runs.push([])
    : runs.at(-1).push([steps - values.length + 1 + i, (98 - 94 * value / (peak || 1)).toFixed(1)]));
  const path = (end) => runs.filter((run) => run.length).map((run) => `M${run.join('L')}${end(run)}`).join('');
  const label = `${number(values.at(-1))} ${unit}, peak ${number(peak)} ${unit}`;
  return h('svg', { viewBox: `0 0 ${steps} 100`, preserveAspectRatio: 'none', role: 'img', 'aria-label': label },
    h('path', { class: 'area', d: path((run) => `V100H${run[0][0]}Z`) }),
    h('path', { d: path(() => 'h0') }));
}

export const chart = (title, unit, values, stepMs, remark) => h('figure', {},
  h('figcaption', { class: 'row' }, title, h('span', { class: 'end' }, remark), h('b', {}, `${number(values.at(-1))} ${unit}`)),
  line(unit, values),
  h('div', { class: 'row quiet' }, `last ${number(stepsOf(values) * stepMs / 60000)} min`,
    h('span', { class: 'end' }, `peak ${number(peakOf(values))} ${unit}`)));

// Asks before an action.  If `act` fails, the dialog shows why and keeps the input.
export function ask(question, content, verb, act) {
  const dialog = document.querySelector('dialog');
  const error = h('p', { class: 'bad', role: 'alert' }), yes = h('button', { class: 'primary' }, verb);
  const no = button('Cancel', () => dialog.close());
  dialog.oncancel = () => !no.disabled;
  dialog.onclose = () => dialog.open || dialog.replaceChildren();
  dialog.replaceChildren(form({}, async (input) => {
    yes.disabled = no.disabled = true;
    try {
      await act(input);
      dialog.close();
    } catch (failure) {
      if (!error.isConnected) return; // The dialog was removed with the token.
      update(error, failure.message);
      yes.disabled = no.disabled = false;
      dialog.showModal();
      no.focus();
    }
  }, h('h2', { id: 'question' }, question), content, error, h('div', { class: 'row' }, no, yes)));
  dialog.showModal();
}
