<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

// This consumer uses no framework. The member "do" of a body says what it does after its insert.
use Inboxd\Message;

require getenv('ADAPTER');
Inboxd\greet();

$db = new PDO('pgsql:' . getenv('OWN_CONNINFO'));
$insert = fn (string $id): bool => $db->prepare('INSERT INTO orders (id) VALUES (?)')->execute([$id]);

Inboxd\serve(function (Message $message) use ($insert): mixed {
    $do = $message->json()['do'];
    $insert("$do $message->attempt");
    $out = getenv('QUEUE') . '.out';
    if ($do === 'publish') {
        $message->publish('nobody', '', properties: ['mandatory' => false], orderKey: 'k');
        $message->publish($out, 'late', delay: 1.5, orderKey: 'k');
        $message->publish($out, "\xff\0", headers: $message->headers, properties: ['type' => 'bytes']);
        $message->publish($out, [$message->key, $message->properties['type'], strlen($message->idempotencyKey) > 0]);
    } elseif ($do === 'print') {
        ini_set('display_errors', '1');
        echo '{"outcome": "reject"}', "\n", $undefined;
        fwrite(STDOUT, 'no end of the line');
    } elseif ($do === 'hook') {
        $message->afterCommit(function () use ($message, $insert, $out): void {
            $other = new PDO('pgsql:' . getenv('OBSERVER'));
            $insert('visible ' . $other->query('SELECT count(*) FROM orders')->fetchColumn());
            $message->publish($out, 'after');
        });
    } elseif ($message->attempt === 1) {
        $message->publish($out, 'lost');
        echo 'fails ', $message->isBatched ? 'in a batch' : 'alone', "\n";
        throw match ($do) {
            'retry' => new Inboxd\Retry('busy', delay: 0.2),
            'reject' => new Inboxd\Reject('no such article'),
            'throw' => new DomainException("two\nlines \xff"),
        };
    }
    return ['did' => $do];
}, probe: fn (string $query): mixed => $db->query($query)->fetchColumn());
