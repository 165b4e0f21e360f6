<?php
// SPDX-License-Identifier: MIT
// Writes times and durations as PHP does.  test_times.py describes input and output.
for ($n = 0; $line = fgets(STDIN); $n++) {
    [$seconds, $nanos, $zone, $duration] = explode(' ', trim($line));
    $micros = intdiv((int) $nanos, 1000);
    $t = (new DateTimeImmutable("@$seconds"))->modify("+$micros usec")->setTimezone(new DateTimeZone($zone));
    $d = (new DateTimeImmutable('@0'))->diff(new DateTimeImmutable('@' . intdiv((int) $duration, 10 ** 9)));
    $forms = [
        ['instant', 'ms', '!RFC3339_EXTENDED', $t->format(DATE_RFC3339_EXTENDED)],
        ['instant', 'us', 'json_encode', $t], ['instant', 's', 'e', $t->format('Y-m-d H:i:s e')],
        ['local', 's', '!Y-m-d H:i:s', $t->format('Y-m-d H:i:s')], ['epoch', 's', 'U', $t->format('U')],
        ['day', 's', 'DMY d/m/Y', $t->format('d/m/Y')], ['day', 's', 'MDY m/d/Y', $t->format('m/d/Y')],
        ['local', 'm', '!F j, Y', $t->format('F j, Y, g:i a')], ['day', 's', 'jS', $t->format('l jS F Y')],
        ['day', 's', 'ymd', $t->format('ymd')], ['clock', 's', 'His', $t->format('His')],
        ['duration', 's', '%R%a days', $d->format('%R%a days %H:%I:%S')],
        ['duration', 's', 'words', $d->format('%r%a days, %h hours, %i minutes, %s seconds')],
        ['duration', 's', '!Symfony', $d->format('%RP%aDT%hH%iM%sS')], ['duration', 's', 'DateInterval', $d],
    ];
    foreach (['!ATOM', '!ISO8601', '!RFC2822', 'COOKIE', 'RFC822', 'RFC850', 'RFC1036'] as $label) {
        $forms[] = ['instant', 's', $label, $t->format(constant('DATE_' . ltrim($label, '!')))];
    }
    foreach ($forms as [$meaning, $unit, $label, $value]) {
        echo implode("\t", [$n, $meaning, $unit, $label, json_encode($value)]), "\n";
    }
}
