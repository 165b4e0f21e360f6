<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Inboxd\Channel;
use Symfony\Component\Messenger\Envelope;
use Symfony\Component\Messenger\Exception\UnrecoverableMessageHandlingException;
use Symfony\Component\Messenger\Transport\Receiver\MessageCountAwareInterface;
use Symfony\Component\Messenger\Transport\SetupableTransportInterface;
use Symfony\Component\Messenger\Transport\TransportInterface;

/**
 * Wraps a transport under inboxd. With `commit: at_end` it sends only in the transaction of the handled message.
 *
 * @internal
 */
class Transport implements TransportInterface, MessageCountAwareInterface, SetupableTransportInterface
{
    /** @param null|\Closure(): ?string $findObstacle is called until it returns null, because a probe may fail once */
    public function __construct(
        protected readonly string $name,
        protected readonly TransportInterface $own,
        protected readonly Consumer $consumer,
        private ?\Closure $findObstacle = null,
    ) {
    }

    /** Returns why this transport cannot send, or null if it can. */
    final public function refusal(): ?string
    {
        $obstacle = Channel::open()->hasRealCommits() ? null : $this->obstacle();
        return $obstacle === null ? null : "inboxd cannot send exactly once to the transport $this->name: it $obstacle";
    }

    final public function send(Envelope $envelope): Envelope
    {
        if (($refusal = $this->refusal()) !== null) {
            throw new UnrecoverableMessageHandlingException($refusal);
        }
        $channel = Channel::open();
        if ($channel->hasRealCommits() && $channel->isDryRun()) {
            return $envelope; // A listener may dispatch at the start, but a check must send nothing.
        }
        $envelope = $this->write($envelope);
        $this->consumer->noteSent($envelope);
        return $envelope;
    }

    public function get(): iterable
    {
        return $this->own->get();
    }

    public function ack(Envelope $envelope): void
    {
        $this->own->ack($envelope);
    }

    public function reject(Envelope $envelope): void
    {
        $this->own->reject($envelope);
    }

    public function getMessageCount(): int
    {
        return $this->own instanceof MessageCountAwareInterface
            ? $this->own->getMessageCount()
            : throw new \LogicException("the transport $this->name cannot count its messages");
    }

    public function setup(): void
    {
        if ($this->own instanceof SetupableTransportInterface && !Channel::open()->isDryRun()) {
            $this->own->setup();
        }
    }

    /** @param list<mixed> $arguments */
    public function __call(string $method, array $arguments): mixed
    {
        return $this->own->$method(...$arguments);
    }

    protected function obstacle(): ?string
    {
        $obstacle = $this->findObstacle?->__invoke();
        if ($obstacle === null) {
            $this->findObstacle = null;
        }
        return $obstacle;
    }

    protected function write(Envelope $envelope): Envelope
    {
        return $this->own->send($envelope);
    }
}
