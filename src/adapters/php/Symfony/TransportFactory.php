<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Inboxd\Channel;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpTransport;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\Connection;
use Symfony\Component\Messenger\Bridge\Doctrine\Transport\DoctrineTransport;
use Symfony\Component\Messenger\Transport\Serialization\SerializerInterface;
use Symfony\Component\Messenger\Transport\Sync\SyncTransport;
use Symfony\Component\Messenger\Transport\TransportFactoryInterface;
use Symfony\Component\Messenger\Transport\TransportInterface;

/**
 * Decides what becomes of each transport of the application, under inboxd and outside.
 *
 * @internal
 */
final class TransportFactory implements TransportFactoryInterface
{
    /** @var array<string, Address> The keys are the names of the transports. */
    private array $addresses = [];

    public function __construct(
        private readonly TransportFactoryInterface $inner,
        private readonly Consumer $consumer,
        private readonly Database $database,
    ) {
    }

    public function supports(#[\SensitiveParameter] string $dsn, array $options): bool
    {
        return $this->inner->supports($dsn, $options);
    }

    public function createTransport(
        #[\SensitiveParameter] string $dsn,
        array $options,
        SerializerInterface $serializer,
    ): TransportInterface {
        $own = $this->inner->createTransport($dsn, $options, $serializer);
        $name = (string) ($options['transport_name'] ?? '');
        unset($options['transport_name']);
        $isAmqp = $own::class === AmqpTransport::class;
        $own = $isAmqp ? new AmqpTransportWithIds(Connection::fromDsn($dsn, $options), $serializer) : $own;
        if (!Channel::isOpen()) {
            return $own;
        }
        if ($isAmqp) {
            $address = $this->addresses[$name] = new Address($dsn, $options);
            return new OutboxTransport($name, $own, $this->consumer, $address, $serializer);
        }
        if ($own instanceof SyncTransport) {
            return $own;
        }
        $findObstacle = $own instanceof DoctrineTransport
            ? fn (): ?string => $this->probe((string) parse_url($dsn, PHP_URL_HOST))
            : static fn (): string => 'is neither AMQP nor Doctrine';
        return new Transport($name, $own, $this->consumer, $findObstacle);
    }

    /** Returns the address of an AMQP transport that has been created, and null for any other name. */
    public function addressOf(string $name): ?Address
    {
        return $this->addresses[$name] ?? null;
    }

    private function probe(string $connection): ?string
    {
        $wrong = Channel::open()->probe(fn (string $query): mixed => $this->database->ask($query, $connection));
        return $wrong === null ? null : "uses the connection $connection, which $wrong";
    }
}
