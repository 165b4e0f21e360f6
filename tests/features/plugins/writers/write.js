// SPDX-License-Identifier: MIT
// Writes times as JavaScript does.  test_times.py describes input and output.
const lines = require('fs').readFileSync(0, 'utf8').trim().split('\n');
lines.forEach((line, n) => {
  const [seconds, nanos, zone, duration] = line.split(' ');
  process.env.TZ = zone;
  const t = new Date(Number(seconds) * 1000 + Math.floor(Number(nanos) / 1e6));
  for (const [meaning, unit, label, value] of [
    ['utc', 'ms', '!toJSON', t], ['utc', 's', '!toUTCString', t.toUTCString()],
    ['instant', 's', '!toString', t.toString()], ['day', 's', '!toDateString', t.toDateString()],
    ['zoned clock', 's', 'toTimeString', t.toTimeString()],
    ['epoch', 'ms', 'getTime', t.getTime()], ['epoch', 'ms', 'getTime / 1000', t.getTime() / 1000],
    ['local', 's', 'MDY en-US', t.toLocaleString('en-US')], ['local', 's', 'DMY en-GB', t.toLocaleString('en-GB')],
    ['local', 's', 'DMY de-DE', t.toLocaleString('de-DE')], ['day', 's', 'DMY nl-NL', t.toLocaleDateString('nl-NL')],
    ['local', 's', '!sv-SE', t.toLocaleString('sv-SE')], ['local', 's', '!ja-JP', t.toLocaleString('ja-JP')],
    ['instant', 's', 'MDY timeZoneName', t.toLocaleString('en-US', { timeZoneName: 'short' })],
    ['clock', 's', 'toLocaleTimeString', t.toLocaleTimeString('en-US')],
    ['duration', 'ms', 'milliseconds', Math.round(Number(duration) / 1e6)],
  ]) console.log([n, meaning, unit, label, JSON.stringify(value)].join('\t'));
});
