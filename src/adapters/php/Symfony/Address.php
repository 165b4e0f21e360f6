<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

/**
 * Reads broker, exchange and queues from the DSN and the options of an AMQP transport.
 *
 * @internal
 */
final class Address
{
    /** The broker is written as "host:port/vhost". */
    public readonly string $broker;
    public readonly string $exchange;
    public readonly string $routingKey;
    /** @var list<string> */
    public readonly array $queues;
    public readonly bool $autoSetup;

    /** @param array<string, mixed> $options */
    public function __construct(#[\SensitiveParameter] string $dsn, array $options)
    {
        $url = parse_url($dsn) ?: [];
        parse_str($url['query'] ?? '', $query);
        // As in Symfony, the query has priority over the options, and these over the rest of the DSN.
        $all = array_replace_recursive($options, $query);
        $path = isset($url['path']) ? explode('/', trim($url['path'], '/')) : [];
        $this->broker = sprintf(
            '%s:%d/%s',
            strtolower($all['host'] ?? $url['host'] ?? 'localhost'),
            $all['port'] ?? $url['port'] ?? (str_starts_with($dsn, 'amqps:') ? 5671 : 5672),
            ($all['vhost'] ?? urldecode($path[0] ?? '')) ?: '/',
        );
        $this->exchange = (string) ($all['exchange']['name'] ?? $path[1] ?? 'messages');
        $this->routingKey = (string) ($all['exchange']['default_publish_routing_key'] ?? '');
        $this->queues = array_map(strval(...), array_keys($all['queues'] ?? [$path[1] ?? 'messages' => []]));
        $this->autoSetup = filter_var($all['auto_setup'] ?? true, FILTER_VALIDATE_BOOL);
    }
}
