<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

// Runs the steps of cases.py with the library for PHP.
use Inboxd\Message;

require getenv('ADAPTER');
Inboxd\greet();

function connect(string $url): PDO
{
    ['host' => $host, 'port' => $port, 'path' => $path, 'user' => $user, 'pass' => $password] = parse_url($url);
    $options = [PDO::ATTR_EMULATE_PREPARES => (bool) getenv('POOLED')];
    return new PDO("pgsql:host=$host;port=$port;dbname=" . substr($path, 1), $user, $password, $options);
}

function run(PDO $db, Message $message, ?Message $previous, array $steps): mixed
{
    $next = getenv('QUEUE') . '.next';
    $run = fn (array $inner) => run($db, $message, $previous, $inner);
    $note = fn ($value) => $db->prepare('INSERT INTO notes VALUES (?, ?)')
        ->execute([$message->key, json_encode($value)]);
    $actions = [
        'sql' => $db->exec(...),
        'note' => $note,
        'tell' => fn ($name) => $note($message->{lcfirst(str_replace('_', '', ucwords($name, '_')))}),
        'look' => fn () => $note(connect(getenv('DIRECT_URL'))
            ->query('SELECT count(*) FROM notes WHERE key = ' . $db->quote($message->key))->fetchColumn()),
        'json' => fn () => $note($message->json()),
        'publish' => fn ($body, $options) => $message->publish(
            $options['routing_key'] ?? $next,
            $body,
            exchange: $options['exchange'] ?? '',
            properties: array_diff_key($options, array_flip(['routing_key', 'exchange', 'delay', 'order_key'])),
            delay: $options['delay'] ?? 0,
            orderKey: $options['order_key'] ?? null,
        ),
        'set' => fn ($body, $options) => $note((new Inboxd\Timeouts($db))->set(
            $message->key,
            $next,
            $body,
            delay: $options['delay'],
            exchange: $options['exchange'] ?? '',
            headers: $options['headers'] ?? [],
            properties: array_diff_key($options, array_flip(['delay', 'exchange', 'headers'])),
        )),
        'cancel' => fn () => $note((new Inboxd\Timeouts($db))->cancel($message->key)),
        'echo' => fn () => $message->publish($next, $message->body, headers: $message->headers),
        'stale' => function () use ($previous, $next, $note): void {
            try {
                $previous->publish($next, 'stale');
            } catch (LogicException) {
                $note('refused');
            }
        },
        'print' => function ($text): void {
            echo "$text\n";
            fwrite(STDOUT, 'half a line');
        },
        'hook' => fn (...$inner) => $message->afterCommit(fn () => $run($inner)),
        'first' => fn (...$inner) => $message->attempt === 1 && $run($inner),
        'batched' => fn (...$inner) => $message->isBatched && $run($inner),
        'retry' => fn ($reason, $seconds) => throw new Inboxd\Retry($reason, delay: $seconds),
        'wait' => fn ($name) => throw new Inboxd\Wait($name),
        'reject' => fn ($reason, $times = 1) => throw new Inboxd\Reject(str_repeat($reason, $times)),
        'throw' => fn ($reason) => throw new DomainException($reason),
        'exit' => fn ($code) => exit($code),
    ];
    foreach ($steps as $step) {
        if ($step[0] === 'return') {
            return $step[1];
        }
        if ($step[0] === 'unfinished') {
            return (fn () => yield)();
        }
        $actions[$step[0]](...array_slice($step, 1));
    }
    return null;
}

$db = connect(getenv('OWN_URL') ?: getenv('DATABASE_URL'));
Inboxd\serve(function (Message $message) use ($db, &$last): mixed {
    [$previous, $last] = [$last, $message];
    return run($db, $message, $previous, json_decode($message->headers['steps'], true));
}, probe: fn (string $query): mixed => $db->query($query)->fetchColumn());
