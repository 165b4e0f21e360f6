<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Doctrine\DBAL;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpTransport;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\Connection;
use Symfony\Component\Messenger\Bridge\Doctrine\Transport\DoctrineTransport;
use Symfony\Component\Messenger\Transport\Serialization\SerializerInterface;
use Symfony\Component\Messenger\Worker;

/**
 * Contains every use of Symfony's private members. The bundle needs none of them outside inboxd.
 *
 * @internal
 */
final class Internals
{
    public static function connection(AmqpTransport $transport): Connection
    {
        return self::read(AmqpTransport::class, $transport, 'connection');
    }

    public static function serializer(AmqpTransport $transport): SerializerInterface
    {
        return self::read(AmqpTransport::class, $transport, 'serializer');
    }

    public static function database(DoctrineTransport $transport): DBAL\Connection
    {
        $connection = self::read(DoctrineTransport::class, $transport, 'connection');
        return self::read($connection::class, $connection, 'driverConnection');
    }

    /**
     * @param 'connection'|'exchange'|'queues' $part
     * @return array<string, mixed>
     */
    public static function options(Connection $connection, string $part): array
    {
        return self::read(Connection::class, $connection, "{$part}Options");
    }

    /** The public setup() would also need the permission for the exchange of delays. */
    public static function declareExchangeAndQueues(Connection $connection): void
    {
        (new \ReflectionMethod(Connection::class, 'setupExchangeAndQueues'))->invoke($connection);
    }

    public static function flushBatches(Worker $worker): void
    {
        (new \ReflectionMethod(Worker::class, 'flush'))->invoke($worker, true);
    }

    /** @return array<string, \Symfony\Component\RateLimiter\RateLimiterFactory> by the names of the transports */
    public static function takeRateLimiters(Worker $worker): array
    {
        if (!property_exists(Worker::class, 'rateLimiters')) {
            return [];
        }
        $property = new \ReflectionProperty(Worker::class, 'rateLimiters');
        $limiters = $property->getValue($worker) ?? [];
        $property->setValue($worker, null);
        return $limiters;
    }

    private static function read(string $class, object $object, string $property): mixed
    {
        return (new \ReflectionProperty($class, $property))->getValue($object);
    }
}
