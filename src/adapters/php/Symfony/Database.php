<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Doctrine\DBAL\Connection;
use Doctrine\DBAL\Connections\PrimaryReadReplicaConnection;
use Psr\Container\ContainerInterface;

/**
 * Runs queries on the application's own Doctrine connections.
 *
 * @internal
 */
final class Database
{
    public function __construct(private readonly ContainerInterface $services)
    {
    }

    /** Returns the only value of a query, on the named connection or on the default one. */
    public function ask(string $query, ?string $name = null): mixed
    {
        $connection = match (true) {
            $this->services->has('registry') => $this->services->get('registry')->getConnection($name),
            $this->services->has('connection') && $name === null => $this->services->get('connection'),
            default => throw new \LogicException('there is no service doctrine or ' . Connection::class),
        };
        if ($connection instanceof PrimaryReadReplicaConnection) {
            $connection->ensureConnectedToPrimary();
        }
        return $connection->fetchOne($query);
    }
}
