<?php

// SPDX-License-Identifier: MIT

// Dispatches a message with a DeduplicateStamp for each delivery, through a lock store that is not Symfony's.

declare(strict_types=1);

use Symfony\Component\Lock\{Key, LockFactory, PersistingStoreInterface};
use Symfony\Component\Messenger\{MessageBus, Middleware\DeduplicateMiddleware, Stamp\DeduplicateStamp};

require __DIR__ . '/autoload.php';

$store = new class implements PersistingStoreInterface {
    public function save(Key $key): void
    {
    }

    public function delete(Key $key): void
    {
    }

    public function exists(Key $key): bool
    {
        return false;
    }

    public function putOffExpiration(Key $key, float $ttl): void
    {
    }
};
$bus = new MessageBus([new Inboxd\Symfony\Deduplication(new DeduplicateMiddleware(new LockFactory($store)))]);
Inboxd\serve(function () use ($bus): void {
    $bus->dispatch(new stdClass(), [new DeduplicateStamp('a')]);
});
