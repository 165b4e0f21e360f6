<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Inboxd\Channel;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpReceivedStamp;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpSender;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpStamp;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpTransport;
use Symfony\Component\Messenger\Envelope;
use Symfony\Component\Messenger\Transport\Receiver\QueueReceiverInterface;
use Symfony\Component\Messenger\Transport\Serialization\SerializerInterface;

/**
 * Replaces an AMQP transport under inboxd. It receives from inboxd, and sends to the outbox.
 *
 * @internal
 */
final class OutboxTransport extends Transport implements QueueReceiverInterface
{
    private readonly AmqpSender $sender;
    private bool $needsSetup;

    public function __construct(
        string $name,
        AmqpTransport $own,
        Consumer $consumer,
        private readonly Address $address,
        private readonly SerializerInterface $serializer,
    ) {
        parent::__construct($name, $own, $consumer);
        $this->sender = new AmqpSender(new OutboxConnection($address, $consumer), $serializer);
        $this->needsSetup = $address->autoSetup;
    }

    public function get(): iterable
    {
        if ($this->consumer->address() !== $this->address) {
            throw new \LogicException("under inboxd a handler cannot receive from the transport $this->name");
        }
        return $this->consumer->receive($this->serializer);
    }

    public function getFromQueues(array $queueNames): iterable
    {
        return $this->get();
    }

    public function ack(Envelope $envelope): void
    {
        $this->consumer->noteHandled();
    }

    /** Does nothing, because Consumer learns of the failure from WorkerMessageFailedEvent. */
    public function reject(Envelope $envelope): void
    {
    }

    protected function obstacle(): ?string
    {
        $ours = $this->consumer->address()?->broker ?? $this->address->broker;
        return $ours === $this->address->broker ? null : "is on the broker {$this->address->broker}, not on $ours";
    }

    protected function write(Envelope $envelope): Envelope
    {
        $channel = Channel::open();
        if ($channel->hasRealCommits() && ($channel->message() === null || $this->obstacle() !== null)) {
            return $this->own->send($envelope);
        }
        $this->setUp();
        $outgoing = $envelope;
        if (($received = $envelope->last(AmqpReceivedStamp::class)) !== null) {
            // Symfony would copy message_id and user_id, so the retry would be a duplicate or be refused.
            $fresh = ['message_id' => $this->idAfter($received), 'user_id' => ''];
            $outgoing = $envelope->with(AmqpStamp::createWithAttributes($fresh, $envelope->last(AmqpStamp::class)));
        }
        $this->sender->send($outgoing);
        return $envelope;
    }

    /** Returns an id for a retry that begins with the first attempt's id, or '' to let inboxd assign one. */
    private function idAfter(AmqpReceivedStamp $received): string
    {
        $first = (string) preg_replace('/~[0-9a-f]{16}\z/', '', (string) $received->getAmqpEnvelope()->getMessageId());
        return $first === '' || strlen($first) > 200 ? '' : $first . '~' . $this->consumer->newIdSuffix($this->name);
    }

    /** Runs auto_setup once. A failure loses nothing: the outbox keeps a message until it can be routed. */
    private function setUp(): void
    {
        if (!$this->needsSetup) {
            return;
        }
        $this->needsSetup = false;
        try {
            $this->own->setup();
        } catch (\AMQPException $error) {
            fwrite(STDERR, "auto_setup of the transport $this->name failed: {$error->getMessage()}\n");
        }
    }
}
