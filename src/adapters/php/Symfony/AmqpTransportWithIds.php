<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpReceivedStamp;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpStamp;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpTransport;
use Symfony\Component\Messenger\Envelope;

/**
 * Extends Symfony's AMQP transport outside inboxd, so that a message without an id gets a random one.
 *
 * @internal
 */
final class AmqpTransportWithIds extends AmqpTransport
{
    public function send(Envelope $envelope, ?string $newId = null): Envelope
    {
        $stamp = $envelope->last(AmqpStamp::class);
        $id = $stamp?->getAttributes()['message_id']
            ?? $envelope->last(AmqpReceivedStamp::class)?->getAmqpEnvelope()->getMessageId();
        if ((string) $id !== '') {
            return parent::send($envelope);
        }
        $withId = AmqpStamp::createWithAttributes(['message_id' => $newId ?? bin2hex(random_bytes(16))], $stamp);
        // If the caller sends the returned envelope again, that is a new message.
        return parent::send($envelope->with($withId))
            ->withoutAll(AmqpStamp::class)
            ->with(...$envelope->all(AmqpStamp::class));
    }
}
