<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Inboxd\Channel;
use Psr\Container\ContainerInterface;
use Symfony\Component\EventDispatcher\EventDispatcherInterface;
use Symfony\Component\Messenger\Event\WorkerStartedEvent;

/**
 * Runs a worker under inboxd, if the worker and the consumer fit together.
 *
 * @internal
 */
final class Runner
{
    private bool $isReady = false;

    public function __construct(
        private readonly Consumer $consumer,
        private readonly TransportFactory $transports,
        private readonly EventDispatcherInterface $dispatcher,
        private readonly ?ContainerInterface $failureTransports = null,
    ) {
    }

    /** Calls $work, which must run the worker, and returns the exit code. */
    public function run(callable $work): int
    {
        self::checkConsumer(Channel::open());
        $this->dispatcher->addListener(WorkerStartedEvent::class, $this->start(...), PHP_INT_MIN);
        try {
            $status = (int) $work();
            $this->consumer->answer();
            return $status;
        } catch (\Throwable $error) {
            if (!$this->isReady) {
                fwrite(STDERR, "$error\n");
                Channel::refuse('check options.command and framework.messenger: ' . $error->getMessage());
            }
            $this->consumer->abort($error);
            return 1;
        }
    }

    private static function checkConsumer(Channel $channel): void
    {
        if (!$channel->consumer['outbox']) {
            Channel::refuse('set outbox: true for the consumer: retries and dispatched messages go through the outbox');
        }
    }

    private function start(WorkerStartedEvent $event): void
    {
        $channel = Channel::open();
        $name = $this->choose($event->getWorker()->getMetadata()->getTransportNames(), $channel->consumer['queue']);
        $address = $this->transports->addresses()[$name];
        $this->consumer->start($event->getWorker(), $name, $address, $this->dispatcher);
        $failures = $this->failureTransports?->has($name) ? $this->failureTransports->get($name) : null;
        if ($failures instanceof Transport && ($refusal = $failures->refusal()) !== null) {
            Channel::refuse("set another failure_transport: $refusal");
        }
        $warnings = array_filter([
            Description::versionWarning(),
            $address->setUp() ? null : "auto_setup of the transport $name has failed: see the log",
        ]);
        $description = empty($channel->consumer['describe']) ? null : Description::of($this->transports, [$address]);
        $this->isReady = true;
        $channel->ready(implode('; ', $warnings), $description, isFramework: true);
    }

    /**
     * Returns the first of the worker's transports that has the consumer's queue.
     *
     * @param list<int|string> $names
     */
    private function choose(array $names, string $queue): string
    {
        $owners = [];
        foreach ($names as $name) {
            $address = $this->transports->addresses()[$name]
                ?? Channel::refuse("name an AMQP transport in options.command: $name is not one");
            $owners += array_fill_keys($address->queues, (string) $name);
        }
        return $owners[$queue] ?? Channel::refuse("set the consumer's queue to a queue of the transport "
            . implode(' or ', $names) . ': ' . implode(', ', array_keys($owners)));
    }
}
