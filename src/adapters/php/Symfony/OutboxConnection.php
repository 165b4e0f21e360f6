<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Inboxd\Channel;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpStamp;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\Connection;

/**
 * Takes what Symfony's own sender would publish, and writes it to the outbox.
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

    public function __construct(private readonly Address $address, private readonly Consumer $consumer)
    {
        parent::__construct([], [], []);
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
        $headers += $attributes['headers'] ?? [];
        // The outbox sets inboxd-consumer and inboxd-key itself, from the message that is being handled.
        unset($headers['inboxd-consumer'], $headers['inboxd-key']);
        // The routing key of a retry is the queue. Symfony marks a message for a failure transport as a retry, too.
        $isRetry = $amqpStamp?->isRetryAttempt() && ($delayInMs > 0 || $this->consumer->address() === $this->address);
        $message->publish(
            $amqpStamp?->getRoutingKey() ?? $this->address->routingKey,
            $body,
            $isRetry ? '' : $this->address->exchange,
            $headers,
            $properties + ['timestamp' => time()],
            $delayInMs / 1000,
        );
    }
}
