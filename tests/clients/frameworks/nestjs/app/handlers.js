// SPDX-License-Identifier: MIT
// Has the handlers of the scenarios in scenarios.py.  They know nothing of inboxd.
'use strict';
const { setTimeout: sleep } = require('node:timers/promises');
const { Worker } = require('node:worker_threads');
const { ParseIntPipe, Scope, UseFilters, UseGuards, UseInterceptors } = require('@nestjs/common');
const { RmqRecordBuilder, RpcException } = require('@nestjs/microservices');
const { EMPTY, concat, concatMap, interval, lastValueFrom, map, of, take, throwError, timeout, timer } =
  require('rxjs');
const { client, event, out, pool, request } = require('./tools.js');

const fail = () => { throw new RangeError('on purpose'); };
const filter = handle => ({ use: [UseFilters({ catch: (_, host) => handle(host.switchToRpc().getContext()) })] });
const intercept = operator => ({ use: [UseInterceptors({ intercept: (_, next) => next.handle().pipe(operator) })] });
const content = (t, word) => Buffer.from(JSON.stringify({ data: { name: t.name, word } }));
const self = client({ queue: 'auto' });

async function rolledBack(t, work) {
  const db = await pool.connect();
  await db.query('BEGIN');
  await t.write('undone', db);
  await work();
  await db.query('ROLLBACK');
  db.release();
}

// ---- events

event('plain', t => t.write('a').then(() => t.emit('a')));
event('observable', t => timer(30).pipe(concatMap(() => t.write('a'))));
event('context', ({ call, context, message: { fields, properties } }) =>
  call('saw', [context.getPattern(), fields.exchange, fields.routingKey, fields.redelivered, properties]));
event('request scope', function (t) { return t.write(`use${this.uses = (this.uses ?? 0) + 1}`); },
  { scope: Scope.REQUEST });
event('unawaited', t => { t.write('a').then(() => t.emit('a', client({ queue: 'out' }))); });
event('throws', t => { t.call('run'); fail(); });
event('throws after a write', t => t.write(t.run).then(() => t.emit(t.run)).then(() => t.run === 1 && fail()));
event('filtered', t => t.write('a').then(fail), filter(() => EMPTY));
event('two handlers', t => t.write('a'));
event('two handlers', t => timer(20).pipe(concatMap(() => t.write('b'))));
for (const [pattern, options] of [['first handler throws'], ['intercepted handler throws', intercept(map(x => x))]]) {
  event(pattern, t => t.run === 1 && fail(), options);
  event(pattern, t => sleep(100).then(() => t.write('a')), options);
}
event('second handler throws', t => sleep(100).then(() => t.write('a')), { scope: Scope.REQUEST });
event('second handler throws', t => t.run === 1 && fail());

// ---- sending

event('record', ({ name }) => client({ queue: 'out', headers: { of: 'client' } }).emit('word',
  new RmqRecordBuilder({ name, word: 'a' }).setOptions({ priority: 3, headers: { n: 1 }, expiration: 9e5 }).build()));
event('emits again', t => t.run < 3 ? self.emit(t.name, t.data) : t.write('a'));
event('no subscriber', t => {
  t.channel.publish('amq.topic', 'nobody', content(t, 'a'));
  return t.emit('a', client({ queue: 'none', noAssert: true, queueOptions: { noAssert: true } }))
    .then(() => t.write('a'));
});
event('new queue', t => t.emit('a', client({ queue: 'new', queueOptions: { maxPriority: 5 } })));
event('new exchange', t => t.emit('a', client({ queue: 'unused', exchange: 'news', wildcards: true }))
  .then(() => t.write('a')));
event('emit fails', t => t.emit(1n).catch(() => t.write('caught')));
event('emit after the end', t => { setTimeout(() => t.emit('a'), 50); });
event('publish after the end', t => {
  sleep(50).then(() => t.channel.sendToQueue('out', content(t, 'a'))).catch(() => t.call('refused'));
});
event('emit in a rollback', t => rolledBack(t, () => t.emit('a')).then(() => t.write('b')));
event('emit beside a rollback', async t => {
  const db = await pool.connect();
  await db.query('BEGIN; SELECT 1');
  await rolledBack(t, () => t.emit('a'));
  await db.query('COMMIT');
  db.release();
});
event('emit beside the rollback of a job', t => new Promise(begun => {
  jobs.push(() => rolledBack(t, () => new Promise(begun)));
}).then(end => t.emit('a').then(end)));
event('emit before a rollback', t => {
  const sent = t.emit('a', client({ queue: 'out' }));
  return rolledBack(t, () => sent);
});
event('callback of pg', t => new Promise(resolve => pool.query('SELECT 1', () => resolve(t.emit('a')))));
const thread = new Worker('const { parentPort: p } = require("worker_threads"); p.on("message", m => p.postMessage(m))',
  { eval: true });
event('callback of a thread', t => new Promise(resolve => {
  thread.once('message', () => resolve(t.emit('a'))).postMessage(1);
}));
const jobs = [];
setInterval(() => jobs.shift()?.(), 50);
event('callback of a timer', t => new Promise(resolve => jobs.push(() => resolve(t.emit('a')))));
event('channel declares', async t => {
  const { queue } = await t.channel.assertQueue('delay', {
    messageTtl: 10, deadLetterExchange: '', deadLetterRoutingKey: 'out',
  });
  t.channel.sendToQueue(queue, content(t, 'a'));
});

// ---- requests

request({ cmd: 'sum', version: 1 }, () => 3);
request('nothing', () => {});
request('several values', () => of(1, 2, 3));
request('stream', () => interval(5).pipe(take(3)));
request('stream fails', () => concat(of(1), throwError(() => new RpcException('enough'))));
request('reply record', () => new RmqRecordBuilder(1).setOptions({ headers: { a: 'b' } }).build());
request('RpcException', t => t.write('a').then(() => { throw new RpcException({ code: 7 }); }));
request('other exception', fail);
request('pipe', () => 1, { pipes: [ParseIntPipe] });
request('guard', () => 1, { use: [UseGuards({ canActivate: () => false })] });
request('interceptor', () => 1, intercept(map(value => ({ value }))));
request('timeout', t => sleep(200).then(() => t.emit('a')), intercept(timeout(5)));
request('event for a request handler', t => t.write('a'));
request('reply is no JSON', () => 1n);
request('echo', t => { t.ack(); return t.data.word; });
event('asks', async t => t.write(await lastValueFrom(client({ queue: 'quorum', noAssert: true,
  queueOptions: { noAssert: true } }).send('echo', { word: 'a' }))));

// ---- noAck: false

const finish = t => t.write('a').then(t.ack);
const secondTime = first => t => {
  t.call('run', t.message.fields.redelivered);
  return t.run === 1 ? first(t) : finish(t);
};
let firstChannel;
event('ack', finish);
event('ack first', t => { t.ack(); return sleep(20).then(() => t.write('a')); });
event('ack and throw', t => { t.call('run'); t.ack(); fail(); });
event('ack on a kept channel', t => t.write('a').then(() => (firstChannel ??= t.channel).ack(t.message)));
event('late ack', t => { sleep(1500).then(() => t.emit('a')).then(() => finish(t)); });
event('late ack by a timer', t => { jobs.push(() => finish(t)); });
event('late ack after an exception', t => { t.call('run'); setTimeout(t.ack, 10); fail(); });
event('late nack', secondTime(t => { setTimeout(() => t.channel.nack(t.message), 50); }));
event('withheld ack', secondTime(() => pool.query('SELECT 1').then(fail).catch(() => {})));
event('withheld after a write', secondTime(t => t.write('b')));
event('withheld by a filter', secondTime(fail), filter(() => EMPTY));
event('withheld by an exception', secondTime(t => t.write('b').then(fail)));
request('withheld by a request', secondTime(() => 'later'));
request('withheld by a failed request', secondTime(fail));
event('requeue', secondTime(t => t.channel.reject(t.message)));
event('republishes', t => {
  t.call('run', t.message.properties.messageId === t.name);
  if (t.run === 3) return finish(t);
  t.channel.sendToQueue('manual', t.message.content, t.message.properties);
  return t.ack();
});
event('republishes before a rollback', secondTime(t => rolledBack(t, () => {
  t.channel.sendToQueue('manual', t.message.content, { headers: { tried: 1 } });
  t.ack();
})));
event('dead letter', t => t.write('a').then(() => t.channel.nack(t.message, false, false)));
event('dead letter by a filter', fail, filter(context => {
  context.getChannelRef().reject(context.getMessage(), false);
  return EMPTY;
}));
event('dead letter loop', t => {
  const deaths = t.message.properties.headers?.['x-death'] ?? [];
  t.call('run', deaths.map(({ queue, reason, count }) => [queue, reason, count]));
  return deaths[0]?.count === 2 ? finish(t) : t.channel.nack(t.message, false, false);
});
event('delivery limit', t => {
  t.call('run', t.message.properties.headers?.['x-delivery-count'] ?? 0);
  t.channel.reject(t.message);
});
event('nackOnInternalError', fail);

// ---- exchanges

event('stock.*', t => t.write(t.message.fields.routingKey));
event('wildcards', t => t.emit('a', client({ queue: 'unused', exchange: 'topic', wildcards: true }), 'stock.low'));
