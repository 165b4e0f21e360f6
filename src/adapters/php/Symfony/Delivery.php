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
    public function __construct(private readonly Message $message)
    {
        parent::__construct();
        $properties = $message->properties;
        \AMQPBasicProperties::__construct(
            $properties['content_type'] ?? '',
            $properties['content_encoding'] ?? '',
            $message->headers,
            $properties['delivery_mode'] ?? 1,
            $properties['priority'] ?? 0,
            $properties['correlation_id'] ?? '',
            $properties['reply_to'] ?? '',
            $properties['expiration'] ?? '',
            $properties['message_id'] ?? '',
            (int) ($properties['timestamp'] ?? 0),
            $properties['type'] ?? '',
            $properties['user_id'] ?? '',
            $properties['app_id'] ?? '',
        );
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

    /** Symfony fails a redelivered message, because its work may be done. inboxd has rolled that work back. */
    public function isRedelivery(): bool
    {
        return false;
    }
}
