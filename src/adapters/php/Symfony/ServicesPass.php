<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Doctrine\DBAL\Connection;
use Symfony\Component\DependencyInjection\Compiler\CompilerPassInterface;
use Symfony\Component\DependencyInjection\Compiler\ServiceLocatorTagPass;
use Symfony\Component\DependencyInjection\ContainerBuilder;
use Symfony\Component\DependencyInjection\ContainerInterface;
use Symfony\Component\DependencyInjection\Reference;

/**
 * Registers the services of the bundle.
 *
 * @internal
 */
final class ServicesPass implements CompilerPassInterface
{
    private const FAILURE_LISTENER = 'messenger.failure.send_failed_message_to_failure_transport_listener';
    private const DEDUPLICATION = 'messenger.middleware.deduplicate_middleware';

    public function process(ContainerBuilder $container): void
    {
        if (!$container->has('messenger.transport_factory')) {
            return;
        }
        $container->register('inboxd.database', Database::class)->setArguments([
            ServiceLocatorTagPass::register($container, [
                'registry' => new Reference('doctrine', ContainerInterface::IGNORE_ON_INVALID_REFERENCE),
                'connection' => new Reference(Connection::class, ContainerInterface::IGNORE_ON_INVALID_REFERENCE),
            ]),
        ]);
        self::registerCatalog($container);
        $container->register('inboxd.consumer', Consumer::class);
        $container->register('inboxd.transport_factory', TransportFactory::class)
            ->setDecoratedService('messenger.transport_factory')
            ->setArguments([
                new Reference('inboxd.transport_factory.inner'),
                new Reference('inboxd.consumer'),
                new Reference('inboxd.database'),
                new Reference('inboxd.catalog'),
            ]);
        $container->register('inboxd.command', ConsumeCommand::class)
            ->addTag('console.command', ['command' => ConsumeCommand::NAME])
            ->setArguments([
                new Reference('inboxd.consumer'),
                new Reference('inboxd.database'),
                new Reference('inboxd.transport_factory'),
                new Reference('event_dispatcher'),
                $container->hasDefinition(self::FAILURE_LISTENER)
                    ? $container->getDefinition(self::FAILURE_LISTENER)->getArgument(0)
                    : null,
                self::handlerClasses($container),
            ]);
        if ($container->has(self::DEDUPLICATION)) {
            $container->register('inboxd.deduplication', Deduplication::class)
                ->setDecoratedService(self::DEDUPLICATION)
                ->setArguments([new Reference('inboxd.deduplication.inner')]);
        }
    }

    private static function registerCatalog(ContainerBuilder $container): void
    {
        [$transports, $failures] = [[], []];
        foreach ($container->findTaggedServiceIds('messenger.receiver') as $id => [$tag]) {
            $transports[$name = $tag['alias'] ?? $id] = new Reference($id);
            if ($tag['is_failure_transport'] ?? false) {
                $failures[] = $name;
            }
        }
        $container->register('inboxd.catalog', Catalog::class)
            ->setArguments([ServiceLocatorTagPass::register($container, $transports), $failures]);
    }

    /** @return list<string> */
    private static function handlerClasses(ContainerBuilder $container): array
    {
        $classOf = static fn (string $id): string => $container->getDefinition($id)->getClass() ?? $id;
        return array_map($classOf, array_keys($container->findTaggedServiceIds('messenger.message_handler')));
    }
}
