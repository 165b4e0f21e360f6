<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Symfony\Component\Messenger\Envelope;
use Symfony\Component\Messenger\Handler\HandlersLocatorInterface;

/**
 * Changes nothing. A container that was compiled with inboxd 0.2.0 needs this class until its cache is cleared.
 *
 * @internal
 */
final class HandlersLocator implements HandlersLocatorInterface
{
    public function __construct(private readonly HandlersLocatorInterface $inner)
    {
    }

    public function getHandlers(Envelope $envelope): iterable
    {
        return $this->inner->getHandlers($envelope);
    }
}
