<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Inboxd\Message;

/**
 * Presents a message as the PHP extension amqp would, for AmqpReceivedStamp.
 *
 * @internal
 */
final class Delivery extends \AMQPEnvelope
{
    public function __construct(private readonly Message $message, private readonly int $tag)
    {
        parent::__construct();
        $properties = $message->properties;
        // Version 1 of the extension has an empty string for a missing property.
        $none = (int) phpversion('amqp') < 2 ? '' : null;
        \AMQPBasicProperties::__construct(
            $properties['content_type'] ?? $none,
            $properties['content_encoding'] ?? $none,
            $message->headers,
            $properties['delivery_mode'] ?? 1,
            $properties['priority'] ?? 0,
            $properties['correlation_id'] ?? $none,
            $properties['reply_to'] ?? $none,
            $properties['expiration'] ?? $none,
            isset($properties['message_id']) ? MessageId::original($message) : $none,
            (int) ($properties['timestamp'] ?? 0),
            $properties['type'] ?? $none,
            $properties['user_id'] ?? $none,
            $properties['app_id'] ?? $none,
        );
    }

    public function getDeliveryTag(): int
    {
        return $this->tag;
    }

    public function getBody(): string
    {
        return $this->message->body;
    }

    public function getRoutingKey(): string
    {
        return $this->message->routingKey;
    }

    public function getExchangeName(): string
    {
        return $this->message->exchange;
    }

    /** Symfony fails a redelivered message, because its work may be done. Here inboxd decides that. */
    public function isRedelivery(): bool
    {
        return false;
    }
}
