<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Inboxd\Channel;
use Symfony\Component\Messenger\Envelope;
use Symfony\Component\Messenger\Exception\UnrecoverableMessageHandlingException;
use Symfony\Component\Messenger\Handler\HandlerDescriptor;
use Symfony\Component\Messenger\Handler\HandlersLocatorInterface;
use Symfony\Component\Messenger\Stamp\AckStamp;

/**
 * Refuses batch handlers under inboxd: they would do the work of a message in the transaction of a later one.
 * Under `commit: real` they get batches of one message instead.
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
        if (Channel::open()->hasRealCommits()) {
            return array_map(self::withoutBatches(...), $handlers);
        }
        foreach ($handlers as $handler) {
            if ($handler->getBatchHandler() !== null) {
                throw new UnrecoverableMessageHandlingException(
                    $handler->getName() . ' is a batch handler, which inboxd cannot run: remove BatchHandlerInterface'
                );
            }
        }
        return $handlers;
    }

    /** A batch handler that is called without an Acknowledger finishes its message at once. */
    private static function withoutBatches(HandlerDescriptor $handler): HandlerDescriptor
    {
        return $handler->getBatchHandler() === null ? $handler : new HandlerDescriptor(
            static fn (object $message): mixed => $handler->getHandler()($message),
            ['alias' => $handler->getName()],
        );
    }
}
