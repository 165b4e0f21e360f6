<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Inboxd\Channel;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpStamp;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\Connection;

/**
 * Lets Symfony's own receiver and sender use inboxd and its outbox in place of the broker.
 *
 * @internal
 */
final class OutboxConnection extends Connection
{
    private const TEXTS = [
        'content_type', 'content_encoding', 'correlation_id', 'reply_to', 'expiration', 'message_id', 'type', 'user_id',
        'app_id',
    ];
    private const NUMBERS = ['delivery_mode', 'priority', 'timestamp'];
    /** The headers share a frame of 128 KiB with the properties and with the headers that inboxd adds. */
    private const HEADER_BYTES = 124 * 1024;

    public function __construct(private readonly Address $address, private readonly Consumer $consumer)
    {
        parent::__construct([], [], []);
    }

    public function getQueueNames(): array
    {
        return $this->address->queues;
    }

    public function get(string $queueName): ?\AMQPEnvelope
    {
        return $this->consumer->receive();
    }

    /** The receiver calls this for a message that it cannot decode, and then throws the reason. */
    public function nack(\AMQPEnvelope $message, string $queueName, int $flags = AMQP_NOPARAM): bool
    {
        return true;
    }

    public function publish(string $body, array $headers = [], int $delayInMs = 0, ?AmqpStamp $amqpStamp = null): void
    {
        $message = Channel::open()->message()
            ?? throw new \LogicException('under inboxd a message can be dispatched only while another one is handled');
        $attributes = $amqpStamp?->getAttributes() ?? [];
        $properties = [];
        foreach (self::TEXTS as $name) {
            if ((string) ($attributes[$name] ?? '') !== '') {
                $properties[$name] = (string) $attributes[$name];
            }
        }
        foreach (self::NUMBERS as $name) {
            if ((int) ($attributes[$name] ?? 0) !== 0) {
                $properties[$name] = (int) $attributes[$name];
            }
        }
        if ($delayInMs > 0) {
            unset($properties['expiration']); // Symfony's delay queue removes it, too.
        }
        // After a failed auto_setup a binding may be missing, so the outbox must keep what no queue takes.
        $isMandatory = !$this->address->setUp() || (($amqpStamp?->getFlags() ?? 0) & AMQP_MANDATORY) !== 0;
        if (!$isMandatory) {
            $properties['mandatory'] = false;
        }
        $headers += $attributes['headers'] ?? [];
        // The outbox sets inboxd-consumer and inboxd-key itself, from the message that is being handled.
        unset($headers['inboxd-consumer'], $headers['inboxd-key']);
        if (strlen(serialize($headers)) > self::HEADER_BYTES) {
            throw new \AMQPException('the headers and stamps of the message do not fit in an AMQP frame');
        }
        // The routing key of a retry is the queue. Symfony 5 also marks a message for a failure transport as a retry.
        $isRetry = $amqpStamp?->isRetryAttempt() && ($delayInMs > 0 || $this->consumer->address() === $this->address);
        $message->publish(
            $amqpStamp?->getRoutingKey() ?? $this->address->routingKey,
            $body,
            $isRetry ? '' : $this->address->exchange,
            $headers,
            $properties + ['timestamp' => time(), 'content_type' => 'text/plain'],
            $delayInMs / 1000,
            afterRollback: MessageId::spareFor($properties['message_id'] ?? null),
        );
    }
}
