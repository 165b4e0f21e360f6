<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Composer\InstalledVersions;
use Symfony\Component\HttpKernel\Kernel;

/**
 * Describes the application for `inboxd --check --connect` and `inboxctl init`.
 *
 * @internal
 */
final class Description
{
    private const TESTED = ['5.4', '6.4', '7.4'];

    /**
     * @param non-empty-array<Address> $consumed
     * @return array<string, mixed>
     */
    public static function of(TransportFactory $transports, array $consumed): array
    {
        $transports->catalog?->createTransports();
        $first = reset($consumed);
        $lists = ['queues' => [], 'declares' => [], 'exchanges' => ['']];
        foreach ($transports->addresses() as $name => $address) {
            if ($address->broker !== $first->broker) {
                continue;
            }
            $lists['exchanges'][] = $address->exchange;
            if (!in_array($name, $transports->catalog?->failureTransports ?? [], true)) {
                array_push($lists['queues'], ...$address->queues);
            }
            if ($address->autoSetup && in_array($address, $consumed, true)) {
                array_push($lists['declares'], ...$address->queues);
            }
        }
        try {
            $lists['tables'] = $transports->database->tables();
        } catch (\Exception $error) {
            fwrite(STDERR, "Doctrine cannot list its tables: {$error->getMessage()}\n");
        }
        return ['framework' => rtrim('Symfony Messenger ' . self::version()), 'broker' => $first->uri()]
            + array_map(static fn (array $list): array => array_values(array_unique($list)), $lists);
    }

    public static function versionWarning(): ?string
    {
        $version = self::version();
        return $version === null || in_array(implode('.', array_slice(explode('.', $version), 0, 2)), self::TESTED)
            ? null
            : "Symfony Messenger $version was not tested with inboxd; tested versions: " . implode(', ', self::TESTED);
    }

    /** Messenger itself has no constant for its version. */
    private static function version(): ?string
    {
        $version = class_exists(InstalledVersions::class) && InstalledVersions::isInstalled('symfony/messenger')
            ? InstalledVersions::getPrettyVersion('symfony/messenger')
            : null;
        return $version !== null ? ltrim($version, 'v') : (class_exists(Kernel::class) ? Kernel::VERSION : null);
    }
}
