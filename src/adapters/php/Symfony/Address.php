<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Inboxd\Channel;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\Connection;

/**
 * Knows the broker, the exchange and the queues of an AMQP transport, and declares them.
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
    private bool $isSetUp = false;
    private int $nextSetup = 0;

    public function __construct(private readonly Connection $connection)
    {
        $all = Internals::options($connection, 'connection');
        $exchange = Internals::options($connection, 'exchange');
        $vhost = rawurlencode((string) $all['vhost']) ?: '%2F';
        $this->broker = strtolower($all['host']) . ":{$all['port']}/$vhost";
        $this->exchange = (string) $exchange['name'];
        $this->routingKey = (string) ($exchange['default_publish_routing_key'] ?? '');
        $this->queues = array_map(strval(...), $connection->getQueueNames());
        $this->autoSetup = (bool) ($all['auto_setup'] ?? true);
    }

    /** Returns the broker's URI, with the password. */
    public function uri(): string
    {
        $all = Internals::options($this->connection, 'connection');
        return sprintf(
            '%s://%s:%s@%s',
            $this->authority() === '' ? 'amqp' : 'amqps',
            rawurlencode((string) ($all['login'] ?? $all['user'] ?? ini_get('amqp.login'))),
            rawurlencode((string) ($all['password'] ?? ini_get('amqp.password'))),
            $this->broker,
        );
    }

    /** Returns the file of the certificate authority. The extension uses TLS exactly if there is one. */
    public function authority(): string
    {
        return (string) (Internals::options($this->connection, 'connection')['cacert'] ?? ini_get('amqp.cacert'));
    }

    /** @return array<string, string> the broker's option `tls` */
    public function tls(): array
    {
        $all = Internals::options($this->connection, 'connection');
        $files = ['ca' => $this->authority()];
        foreach (['cert', 'key'] as $name) {
            $files[$name] = (string) ($all[$name] ?? ini_get("amqp.$name"));
        }
        $paths = array_map(static fn (string $f): string => $f[0] === '/' ? $f : getcwd() . "/$f", array_filter($files));
        return isset($paths['ca']) ? $paths + (($all['verify'] ?? true) ? [] : ['verify' => 'none']) : [];
    }

    /** @return array<string, mixed> */
    public function argumentsOf(string $queue): array
    {
        return Internals::options($this->connection, 'queues')[$queue]['arguments'] ?? [];
    }

    /** Runs auto_setup until it has succeeded, at most every ten seconds. Returns false while it fails. */
    public function setUp(): bool
    {
        if ($this->isSetUp || !$this->autoSetup || Channel::open()->isDryRun()) {
            return true;
        }
        if (time() < $this->nextSetup) {
            return false;
        }
        try {
            // The clone closes its socket at once. An idle connection would miss its heartbeats.
            Internals::declareExchangeAndQueues(clone $this->connection);
            return $this->isSetUp = true;
        } catch (\AMQPException $error) {
            fwrite(STDERR, "auto_setup of the exchange $this->exchange failed: {$error->getMessage()}\n");
            $this->nextSetup = time() + 10;
            return false;
        }
    }
}
