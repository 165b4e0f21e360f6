<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

// Runs the steps of real_commits.py with the library.
require getenv('ADAPTER');
require __DIR__ . '/shop/src/Real/Steps.php';

$db = new PDO('pgsql:', options: [PDO::ATTR_EMULATE_PREPARES => (bool) getenv('POOLED')]);

Inboxd\serve(function (Inboxd\Message $message) use ($db): void {
    $steps = new Shop\Real\Steps(
        $db,
        fn (string $word) => $message->publish(getenv('QUEUE') . '.next', $word),
        function () use ($message, &$steps): void {
            $message->afterCommit($steps->look(...));
        },
        new DomainException('a bug'),
        new Inboxd\Retry('later'),
    );
    $steps->{$message->body}();
}, probe: fn (string $query): mixed => $db->query($query)->fetchColumn());
