<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Doctrine\DBAL\Connection;
use Doctrine\DBAL\Connections\PrimaryReadReplicaConnection;
use Doctrine\ORM\EntityManagerInterface;
use Doctrine\Persistence\ManagerRegistry;
use Psr\Container\ContainerInterface;

/**
 * Gives access to the application's default connection.
 *
 * @internal
 */
final class Database
{
    private const PARAMETERS = [
        'host', 'port', 'dbname', 'user', 'password', 'sslmode', 'sslrootcert', 'sslcert', 'sslkey', 'sslcrl',
        'gssencmode',
    ];

    /** @param ContainerInterface|Connection|\PDO $source is the connection, or the locator of ServicesPass. */
    public function __construct(private readonly ContainerInterface|Connection|\PDO $source)
    {
    }

    /** Returns the only value of a query. */
    public function ask(string $query): mixed
    {
        $connection = $this->connection();
        if ($connection instanceof PrimaryReadReplicaConnection) {
            $connection->ensureConnectedToPrimary();
        }
        return $connection instanceof \PDO ? $connection->query($query)->fetchColumn() : $connection->fetchOne($query);
    }

    public function hidesSettings(): bool
    {
        return $this->connection() instanceof \PDO;
    }

    /** Returns the connection string for libpq. PDO reveals no password. */
    public function conninfo(): string
    {
        $connection = $this->connection();
        $all = $connection instanceof Connection ? $connection->getParams() : json_decode($this->ask(
            "SELECT pg_catalog.json_build_object('host', pg_catalog.inet_server_addr(),"
            . " 'port', pg_catalog.current_setting('port'), 'dbname', pg_catalog.current_database(),"
            . " 'user', session_user, 'sslmode', (SELECT 'require' FROM pg_catalog.pg_stat_ssl"
            . " WHERE pid OPERATOR(pg_catalog.=) pg_catalog.pg_backend_pid() AND ssl))"
        ), true) + ['password' => getenv('PGPASSWORD')];
        if ($this->hidesSettings() && getenv('PGSSLMODE')) {
            unset($all['sslmode']);
        }
        $all = ($all['primary'] ?? []) + $all;
        if (!str_contains($all['driver'] ?? 'pgsql', 'pgsql')) {
            throw new \LogicException("inboxd needs PostgreSQL, but Doctrine's driver is {$all['driver']}");
        }
        $words = [];
        foreach (self::PARAMETERS as $n) {
            if (($value = (string) ($all[$n] ?? '')) !== '') {
                $words[] = preg_match('/[\s\'\\\\]/', $value) ? "$n='" . addcslashes($value, "'\\") . "'" : "$n=$value";
            }
        }
        return implode(' ', $words);
    }

    /** @return list<string> the tables that the ORM maps on the default connection, as it writes them in SQL */
    public function tables(): array
    {
        $tables = [];
        foreach ($this->registry()?->getManagers() ?? [] as $manager) {
            if ($manager instanceof EntityManagerInterface && $manager->getConnection() === $this->connection()) {
                array_push($tables, ...self::tablesOf($manager));
            }
        }
        return array_values(array_unique($tables));
    }

    /** @return iterable<string> */
    private static function tablesOf(EntityManagerInterface $manager): iterable
    {
        $quotes = $manager->getConfiguration()->getQuoteStrategy();
        $platform = $manager->getConnection()->getDatabasePlatform();
        foreach ($manager->getMetadataFactory()->getAllMetadata() as $class) {
            if ($class->isMappedSuperclass || $class->isEmbeddedClass) {
                continue;
            }
            yield $quotes->getTableName($class, $platform);
            foreach ($class->associationMappings as $association) {
                if (!empty(((array) $association)['joinTable'])) {
                    yield $quotes->getJoinTableName($association, $class, $platform);
                }
            }
        }
    }

    private function registry(): ?ManagerRegistry
    {
        $services = $this->source;
        $registry = $services instanceof ContainerInterface && $services->has('registry')
            ? $services->get('registry')
            : null;
        return $registry instanceof ManagerRegistry ? $registry : null;
    }

    private function connection(): Connection|\PDO
    {
        $source = $this->source;
        return match (true) {
            !$source instanceof ContainerInterface => $source,
            $source->has('registry') => $source->get('registry')->getConnection(),
            $source->has('connection') => $source->get('connection'),
            default => throw new \LogicException('there is no service doctrine or ' . Connection::class),
        };
    }
}
