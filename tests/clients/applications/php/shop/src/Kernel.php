<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Shop;

use Inboxd\Symfony\InboxdBundle;
use Symfony\Bundle\FrameworkBundle\FrameworkBundle;
use Symfony\Component\Config\Loader\LoaderInterface;
use Symfony\Component\DependencyInjection\ContainerBuilder;

final class Kernel extends \Symfony\Component\HttpKernel\Kernel
{
    public function registerBundles(): iterable
    {
        return [new FrameworkBundle(), new InboxdBundle()];
    }

    public function registerContainerConfiguration(LoaderInterface $loader): void
    {
        $loader->load($this->getProjectDir() . "/config/$this->environment.yaml");
        if (self::MAJOR_VERSION < 6) {
            $loader->load(static function (ContainerBuilder $container): void {
                $container->loadFromExtension('framework', ['messenger' => ['reset_on_message' => true]]);
            });
        }
    }

    public function getProjectDir(): string
    {
        return dirname(__DIR__);
    }

    public function getCacheDir(): string
    {
        return $_SERVER['APP_CACHE_DIR'] . "/$this->environment";
    }

    public function getLogDir(): string
    {
        return $_SERVER['APP_CACHE_DIR'];
    }
}
