<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd;

/** Sets and cancels timeouts in the current transaction of a connection: see docs/scheduling.md. */
final class Timeouts
{
    private readonly string $schema;
    private readonly bool $hasOutbox;

    /** @param ?string $schema as in SQL; it defaults to the consumer's schema, and outside inboxd to messaging */
    public function __construct(private readonly \PDO $connection, ?string $schema = null)
    {
        $consumer = Json::decode(getenv('INBOXD_CONSUMER') ?: '{}');
        $this->schema = $schema ?? $consumer['schema'] ?? 'messaging';
        $this->hasOutbox = $consumer['outbox'] ?? true;
    }

    /**
     * Publishes a message after $delay seconds. Returns whether it has replaced a waiting timeout.
     *
     * @param string|array<mixed>|\JsonSerializable $body a string is sent as it is, all else as JSON
     * @param array<string, mixed> $headers
     * @param array<string, int|string|bool> $properties those of Message::publish(), except message_id
     */
    public function set(
        string $name,
        string $routingKey,
        string|array|\JsonSerializable $body,
        float $delay,
        string $exchange = '',
        array $headers = [],
        array $properties = [],
        ?string $broker = null,
        ?string $orderKey = null,
    ): bool {
        if (!$this->hasOutbox) {
            throw new Reject('set outbox: true for the consumer, so that its handler can set a timeout');
        }
        if (!is_string($body)) {
            $body = Json::encode($body);
            $properties += ['content_type' => 'application/json'];
        }
        if ($headers !== []) {
            $properties['headers'] = (object) array_map(Json::toHeader(...), $headers);
        }
        return $this->call("set_timeout(?, ?, ?, ?, pg_catalog.decode(?, 'base64'), ?, ?, ?)", [
            $name, sprintf('%.3F seconds', $delay), $exchange, $routingKey, base64_encode($body),
            Json::encode((object) $properties), $broker, $orderKey,
        ]);
    }

    /** Returns whether the timeout was waiting. If so, and if the transaction commits, it is never published. */
    public function cancel(string $name): bool
    {
        return $this->call('cancel_timeout(?)', [$name]);
    }

    /** @param list<?string> $values */
    private function call(string $function, array $values): bool
    {
        $statement = $this->connection->prepare("SELECT 1 AS was_waiting WHERE $this->schema.$function");
        // Under ERRMODE_SILENT, an error must not be mistaken for "too late".
        if ($statement === false || !$statement->execute($values)) {
            throw new \PDOException((string) ($statement ?: $this->connection)->errorInfo()[2]);
        }
        return $statement->fetchColumn() !== false;
    }
}
