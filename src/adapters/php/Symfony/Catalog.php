<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Symfony\Component\DependencyInjection\ServiceLocator;

/**
 * Holds what only the compiler of the container knows about the application.
 *
 * @internal
 */
final class Catalog
{
    /** @param list<string> $failureTransports */
    public function __construct(
        private readonly ServiceLocator $transports,
        public readonly array $failureTransports,
    ) {
    }

    public function createTransports(): void
    {
        foreach (array_keys($this->transports->getProvidedServices()) as $name) {
            try {
                $this->transports->get((string) $name);
            } catch (\Exception) {
                // A transport that this worker never uses may lack its variable or its extension.
            }
        }
    }
}
