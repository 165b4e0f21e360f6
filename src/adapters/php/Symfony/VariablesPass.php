<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Symfony\Component\DependencyInjection\Compiler\CompilerPassInterface;
use Symfony\Component\DependencyInjection\ContainerBuilder;

/**
 * Tells the catalog which environment variables the configuration reads. That is known only after ServicesPass.
 *
 * @internal
 */
final class VariablesPass implements CompilerPassInterface
{
    public function process(ContainerBuilder $container): void
    {
        if ($container->hasDefinition('inboxd.catalog')) {
            $names = preg_replace('/.*:/', '', array_keys($container->getEnvCounters()));
            $container->getDefinition('inboxd.catalog')->setArgument(2, array_values(array_unique($names)));
        }
    }
}
