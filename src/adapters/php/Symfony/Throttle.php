<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Inboxd\Channel;
use Symfony\Component\EventDispatcher\EventDispatcherInterface;
use Symfony\Component\Messenger\Event\WorkerRateLimitedEvent;
use Symfony\Component\Messenger\Worker;
use Symfony\Component\RateLimiter\LimiterInterface;

/**
 * Applies a transport's rate_limiter in place of the worker, whose sleep would count toward handler_timeout.
 *
 * @internal
 */
final class Throttle
{
    private function __construct(
        private readonly LimiterInterface $limiter,
        private readonly string $name,
        private readonly EventDispatcherInterface $dispatcher,
    ) {
    }

    public static function takeOver(Worker $worker, string $name, EventDispatcherInterface $dispatcher): ?self
    {
        $factory = Internals::takeRateLimiters($worker)[$name] ?? null;
        return $factory === null ? null : new self($factory->create(), $name, $dispatcher);
    }

    /** Returns whether the message may run. Otherwise it has been given back to inboxd. */
    public function admit(): bool
    {
        if (($limit = $this->limiter->consume())->isAccepted()) {
            return true;
        }
        $this->dispatcher->dispatch(new WorkerRateLimitedEvent($this->limiter, $this->name));
        // A short wait happens here, because inboxd holds a consumer back for at least a second.
        $deadline = microtime(true) + min(2, Channel::open()->consumer['timeout_ms'] / 10000);
        do {
            $wait = max(0.05, (float) $limit->getRetryAfter()->format('U.u') - microtime(true));
            if (microtime(true) + $wait > $deadline) {
                Channel::open()->busy("the transport $this->name waits for its rate_limiter", $wait);
                return false;
            }
            usleep((int) ($wait * 1e6));
        } while (!($limit = $this->limiter->consume())->isAccepted());
        return true;
    }
}
