<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Shop;

use Doctrine\DBAL\Connection;
use Doctrine\DBAL\DriverManager;
use Doctrine\DBAL\Tools\DsnParser;
use Doctrine\ORM\EntityManager;
use Doctrine\ORM\ORMSetup;
use Doctrine\Persistence\AbstractManagerRegistry;
use Doctrine\Persistence\Proxy;

/** Holds one connection and one entity manager. */
final class Registry extends AbstractManagerRegistry
{
    private readonly Connection $connection;
    private ?EntityManager $manager = null;

    public function __construct(string $url)
    {
        parent::__construct('ORM', ['default' => 'dbal'], ['default' => 'orm'], 'default', 'default', Proxy::class);
        $this->connection = DriverManager::getConnection((new DsnParser(['postgresql' => 'pdo_pgsql']))->parse($url)
            + ['driverOptions' => [\PDO::ATTR_EMULATE_PREPARES => (bool) getenv('POOLED')]]);
    }

    protected function getService(string $name): object
    {
        if ($name === 'dbal') {
            return $this->connection;
        }
        if (!$this->manager?->isOpen()) {
            $configuration = ORMSetup::createAttributeMetadataConfiguration([__DIR__], true);
            if (PHP_VERSION_ID >= 80400 && method_exists($configuration, 'enableNativeLazyObjects')) {
                $configuration->enableNativeLazyObjects(true);
            }
            $this->manager = new EntityManager($this->connection, $configuration);
        }
        return $this->manager;
    }

    protected function resetService(string $name): void
    {
        $this->manager = null;
    }
}
