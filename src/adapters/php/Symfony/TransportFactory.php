<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Inboxd\Channel;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpTransport;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\Connection;
use Symfony\Component\Messenger\Bridge\Doctrine\Transport\DoctrineTransport;
use Symfony\Component\Messenger\Transport\Receiver\ListableReceiverInterface;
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
    /** The init program has no other way to the application's services. */
    public static ?self $last = null;
    /** @var array<string, AmqpTransport> Holds the AMQP transports that have been created, by their names. */
    private array $amqp = [];
    /** @var array<string, Address> */
    private array $addresses = [];

    /** A script without a container passes no catalog. */
    public function __construct(
        private readonly TransportFactoryInterface $inner,
        private readonly Consumer $consumer,
        public readonly Database $database,
        public readonly ?Catalog $catalog = null,
    ) {
        self::$last = $this;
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
        if ($own::class === AmqpTransport::class) {
            $own = new AmqpTransportWithIds(Connection::fromDsn($dsn, $options), $serializer);
        }
        return $this->wrap($name, $own);
    }

    public function wrap(string $name, TransportInterface $own): TransportInterface
    {
        if ($own instanceof AmqpTransportWithIds) {
            $this->amqp[$name] = $own;
        }
        if (!Channel::isOpen() || $own instanceof SyncTransport) {
            return $own;
        }
        if ($own instanceof AmqpTransportWithIds) {
            return new OutboxTransport($name, $own, $this->consumer, $this->addresses()[$name]);
        }
        $findObstacle = $own instanceof DoctrineTransport
            ? static fn (): ?string => self::probe($own)
            : static fn (): string => 'is neither AMQP nor Doctrine';
        return $own instanceof ListableReceiverInterface
            ? new ListableTransport($name, $own, $this->consumer, $findObstacle)
            : new Transport($name, $own, $this->consumer, $findObstacle);
    }

    /** @return array<string, Address> the AMQP transports that have been created, by their names */
    public function addresses(): array
    {
        foreach ($this->amqp as $name => $transport) {
            $this->addresses[$name] ??= new Address(Internals::connection($transport));
        }
        return $this->addresses;
    }

    private static function probe(DoctrineTransport $transport): ?string
    {
        $wrong = Channel::open()->probe((new Database(Internals::database($transport)))->ask(...));
        return $wrong === null ? null : "uses a connection that $wrong";
    }
}
