<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Inboxd\Channel;
use Symfony\Component\Messenger\Envelope;
use Symfony\Component\Messenger\Exception\UnrecoverableMessageHandlingException;
use Symfony\Component\Messenger\Handler\HandlersLocatorInterface;
use Symfony\Component\Messenger\Stamp\AckStamp;

/**
 * Refuses batch handlers under inboxd: they would do the work of a message in the transaction of a later one.
 *
 * @internal
 */
final class HandlersLocator implements HandlersLocatorInterface
{
    public function __construct(private readonly HandlersLocatorInterface $inner)
    {
    }

    public function getHandlers(Envelope $envelope): iterable
    {
        // Without an AckStamp, Symfony lets a batch handler finish at once.
        if (!Channel::isOpen() || $envelope->last(AckStamp::class) === null) {
            return $this->inner->getHandlers($envelope);
        }
        $handlers = [...$this->inner->getHandlers($envelope)];
        foreach ($handlers as $handler) {
            if ($handler->getBatchHandler() !== null) {
                throw new UnrecoverableMessageHandlingException(
                    $handler->getName() . ' is a batch handler, which inboxd cannot run: remove BatchHandlerInterface'
                );
            }
        }
        return $handlers;
    }
}
