<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Inboxd\Channel;
use Inboxd\Reject;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpReceivedStamp;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpStamp;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpTransport;
use Symfony\Component\Messenger\Envelope;
use Symfony\Component\Messenger\Exception\MessageDecodingFailedException;
use Symfony\Component\Messenger\Exception\TransportException;
use Symfony\Component\Messenger\Stamp\DeduplicateStamp;
use Symfony\Component\Messenger\Stamp\ErrorDetailsStamp;
use Symfony\Component\Messenger\Transport\Receiver\QueueReceiverInterface;

/**
 * Replaces an AMQP transport under inboxd. It receives from inboxd, and sends to the outbox.
 *
 * @internal
 */
final class OutboxTransport extends Transport implements QueueReceiverInterface
{
    private readonly AmqpTransport $outbox;
    private readonly AmqpTransportWithIds $outboxWithIds;

    public function __construct(string $name, AmqpTransport $own, Consumer $consumer, private readonly Address $address)
    {
        parent::__construct($name, $own, $consumer);
        $parts = [new OutboxConnection($address, $consumer), Internals::serializer($own)];
        $this->outbox = new AmqpTransport(...$parts);
        $this->outboxWithIds = new AmqpTransportWithIds(...$parts);
    }

    /** Of a worker's transports, only the one with the consumer's queue has messages. */
    public function get(): iterable
    {
        if ($this->consumer->isHandling()) {
            throw new \LogicException("under inboxd a handler cannot receive from the transport $this->name");
        }
        if ($this->consumer->address() !== $this->address) {
            return [];
        }
        $channel = Channel::open();
        try {
            return [...$this->outbox->getFromQueues([$channel->consumer['queue']])];
        } catch (MessageDecodingFailedException $error) {
            $channel->fail(new Reject(Channel::describe($error), $error), countsForBreaker: false);
            return [];
        }
    }

    public function getFromQueues(array $queueNames): iterable
    {
        return $this->get();
    }

    public function ack(Envelope $envelope): void
    {
        $this->consumer->noteSettled();
    }

    public function reject(Envelope $envelope): void
    {
        $this->consumer->noteSettled();
    }

    protected function obstacle(): ?string
    {
        $ours = $this->consumer->address()?->broker ?? $this->address->broker;
        return $ours === $this->address->broker ? null : "is on the broker {$this->address->broker}, not on $ours";
    }

    protected function write(Envelope $envelope): Envelope
    {
        $channel = Channel::open();
        $message = $channel->message();
        $isNew = $envelope->last(AmqpReceivedStamp::class) === null;
        // If such a message were lost in a crash, or dropped as a duplicate, its lock would suppress later dispatches.
        $holdsLock = $isNew && $envelope->last(DeduplicateStamp::class) !== null;
        if ($channel->hasRealCommits() && ($message === null || $holdsLock || $this->obstacle() !== null)) {
            return $this->own->send($envelope);
        }
        if ($isNew && $message?->hasRealCommits) {
            return $this->outboxWithIds->send($envelope, MessageId::forDispatch($message, $this->name, $envelope));
        }
        if ($isNew || $message === null) {
            return ($holdsLock ? $this->outboxWithIds : $this->outbox)->send($envelope);
        }
        // Symfony would copy message_id and user_id, so the message would be a duplicate or be refused.
        $stamp = $envelope->last(AmqpStamp::class);
        $attributes = $stamp?->getAttributes() ?? [];
        $id = MessageId::forResend($message, (string) ($attributes['message_id'] ?? ''));
        $attributes = ['message_id' => $id, 'user_id' => ''] + $attributes;
        if ($this->consumer->isFailed($envelope)) {
            // Neither a listener's rollback nor a missing binding may lose the only copy of a failed message.
            $stamp = new AmqpStamp($stamp?->getRoutingKey(), AMQP_MANDATORY, $attributes);
            $channel->defer(fn (): Envelope => $this->sendFailed($envelope->with($stamp)));
        } else {
            $this->outbox->send($envelope->with(AmqpStamp::createWithAttributes($attributes, $stamp)));
        }
        return $envelope;
    }

    /** With Symfony's Serializer a stack trace is a header, and its arguments can make it too large to be sent. */
    private function sendFailed(Envelope $envelope): Envelope
    {
        try {
            return $this->outbox->send($envelope);
        } catch (TransportException $error) {
            $last = $envelope->last(ErrorDetailsStamp::class) ?? throw $error;
            $text = preg_match('/^.{0,1000}/su', $last->getExceptionMessage(), $found) ? $found[0] : '';
            $short = new ErrorDetailsStamp($last->getExceptionClass(), $last->getExceptionCode(), $text);
            return $this->outbox->send($envelope->withoutAll(ErrorDetailsStamp::class)->with($short));
        }
    }
}
