<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Symfony\Component\Messenger\Envelope;
use Symfony\Component\Messenger\Transport\Receiver\ListableReceiverInterface;

/**
 * Wraps a transport that can list its messages, such as that of Doctrine.
 *
 * @internal
 */
final class ListableTransport extends Transport implements ListableReceiverInterface
{
    public function all(?int $limit = null): iterable
    {
        return $this->__call('all', [$limit]);
    }

    public function find(mixed $id): ?Envelope
    {
        return $this->__call('find', [$id]);
    }
}
