<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd;

/** Represents a message during one attempt. */
final class Message
{
    /** The key is null only if the consumer handles messages without a key. */
    public readonly ?string $key;
    /** Pass the idempotency key on to other systems. It is the same in every attempt. */
    public readonly ?string $idempotencyKey;
    /** Attempts count from 1. */
    public readonly int $attempt;
    /** If true, other messages share the transaction, and this message runs again alone after a failure. */
    public readonly bool $isBatched;
    /** If true, this is a replay that drops what the handler publishes. */
    public readonly bool $isWithheld;
    /** If true, the message runs under `commit: real`, so no failure undoes what the handler has committed. */
    public readonly bool $hasRealCommits;
    public readonly bool $redelivered;
    public readonly ?string $traceparent;
    public readonly string $exchange;
    public readonly string $routingKey;
    public readonly string $body;
    /** @var array<string, mixed> */
    public readonly array $headers;
    /** @var array<string, int|string> The keys are the names of AMQP properties, such as message_id. */
    public readonly array $properties;
    /** @var list<callable(): mixed> */
    private array $hooks = [];

    /**
     * @internal
     * @param array<string, mixed> $line
     */
    public function __construct(private readonly Channel $channel, array $line)
    {
        $message = $line['message'];
        $this->key = $line['key'] ?? null;
        $this->idempotencyKey = $line['idempotency_key'] ?? null;
        $this->attempt = $line['attempt'];
        $this->isBatched = $line['batched'] ?? false;
        $this->isWithheld = $line['withheld'] ?? false;
        $this->hasRealCommits = ($line['commit'] ?? null) === 'real';
        $this->redelivered = $message['redelivered'] ?? false;
        $this->traceparent = $line['traceparent'] ?? null;
        $this->exchange = $message['exchange'] ?? '';
        $this->routingKey = $message['routing_key'] ?? '';
        $this->body = $message['body'] ?? base64_decode($message['body_base64'] ?? '');
        $this->headers = array_map(Json::fromHeader(...), $message['headers'] ?? []);
        $this->properties = $message['properties'] ?? [];
    }

    /**
     * Decodes the body. Objects become arrays, and integers that are too large for PHP become strings.
     *
     * @throws Reject if it is not JSON
     */
    public function json(): mixed
    {
        try {
            return Json::decode($this->body);
        } catch (\JsonException $error) {
            throw new Reject('the body is not JSON: ' . $error->getMessage());
        }
    }

    /**
     * Writes a message to the outbox. It is published if this message's work is committed.
     * Under `commit: real` it joins the open transaction if that has written, and otherwise is sent at once.
     *
     * @param string|array<mixed>|\JsonSerializable $body a string is sent as it is, all else as JSON
     * @param array<string, mixed> $headers
     * @param array<string, int|string|bool> $properties with 'mandatory' => false the message needs no subscriber
     * @param float $delay in seconds
     * @param ?string $orderKey messages with the same order key are published in the order of their commits
     * @param ?array<string, mixed> $afterRollback makes the message outlast a rollback: see docs/protocol.md
     */
    public function publish(
        string $routingKey,
        string|array|\JsonSerializable $body,
        string $exchange = '',
        array $headers = [],
        array $properties = [],
        float $delay = 0,
        ?string $orderKey = null,
        ?array $afterRollback = null,
    ): void {
        if (!is_string($body)) {
            $body = Json::encode($body);
            $properties += ['content_type' => 'application/json'];
        }
        if ($headers !== []) {
            $properties['headers'] = (object) array_map(Json::toHeader(...), $headers);
        }
        if ($delay > 0) {
            $properties['delay'] = sprintf('%.3F seconds', $delay);
        }
        $this->channel->publish($this, [
            'exchange' => $exchange,
            'routing_key' => $routingKey,
            'properties' => (object) $properties,
            'order_key' => $orderKey,
            'after_rollback' => $afterRollback === null ? null : (object) $afterRollback,
        ] + (Json::isText($body) ? ['body' => $body] : ['body_base64' => base64_encode($body)]));
    }

    /**
     * Calls $hook after the real commit, at most once. What hooks write and publish has a transaction of its own.
     *
     * @param callable(): mixed $hook
     */
    public function afterCommit(callable $hook): void
    {
        $this->hooks[] = $hook;
    }

    /**
     * @internal
     * @throws Reject if the value stands for work that has not run
     */
    public static function finished(mixed $value): mixed
    {
        $isPending = $value instanceof \Generator || ($value instanceof \Fiber && !$value->isTerminated())
            || (is_object($value) && (method_exists($value, 'then') || method_exists($value, 'await')));
        return $isPending
            ? throw new Reject('the callback has returned a ' . get_debug_type($value) . ': finish its work first')
            : $value;
    }

    /**
     * @internal
     * @return list<callable(): mixed>
     */
    public function takeHooks(): array
    {
        [$hooks, $this->hooks] = [$this->hooks, []];
        return $hooks;
    }
}
