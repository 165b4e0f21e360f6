<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpReceivedStamp;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpSender;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpStamp;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpTransport;
use Symfony\Component\Messenger\Envelope;
use Symfony\Component\Messenger\Transport\Receiver\QueueReceiverInterface;
use Symfony\Component\Messenger\Transport\Serialization\SerializerInterface;

/**
 * An AMQP transport under inboxd: it receives from inboxd, and sends to the outbox.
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

    /** The consumer knows more from the event of the failure. */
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
        $this->setUp();
        $outgoing = $envelope;
        if (($received = $envelope->last(AmqpReceivedStamp::class)) !== null) {
            // Symfony would copy both. The id would make it a duplicate, and the broker refuses another's user id.
            $fresh = ['message_id' => self::idAfter($received), 'user_id' => ''];
            $outgoing = $envelope->with(AmqpStamp::createWithAttributes($fresh, $envelope->last(AmqpStamp::class)));
        }
        $this->sender->send($outgoing);
        return $envelope;
    }

    /** It begins with the id of the first attempt, so that a parked retry leads back to it. Empty: inboxd's own. */
    private static function idAfter(AmqpReceivedStamp $received): string
    {
        $first = (string) preg_replace('/~[0-9a-f]{16}\z/', '', (string) $received->getAmqpEnvelope()->getMessageId());
        return $first === '' || strlen($first) > 200 ? '' : $first . '~' . bin2hex(random_bytes(8));
    }

    /** As auto_setup does. A failure loses nothing: the outbox keeps a message until it can be routed. */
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
