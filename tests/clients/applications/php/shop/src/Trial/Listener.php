<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Shop\Trial;

use Symfony\Component\EventDispatcher\EventSubscriberInterface;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpReceivedStamp;
use Symfony\Component\Messenger\Event\WorkerMessageFailedEvent;
use Symfony\Component\Messenger\Event\WorkerMessageHandledEvent;
use Symfony\Component\Messenger\Event\WorkerMessageReceivedEvent;
use Symfony\Component\Messenger\Event\WorkerRunningEvent;
use Symfony\Component\Messenger\Event\WorkerStartedEvent;
use Symfony\Component\Messenger\Stamp\RedeliveryStamp;

/** Writes the worker's events to a file, which no rollback undoes. */
final class Listener implements EventSubscriberInterface
{
    public static function getSubscribedEvents(): array
    {
        return [
            WorkerStartedEvent::class => 'started',
            WorkerMessageReceivedEvent::class => 'received',
            WorkerMessageHandledEvent::class => 'handled',
            WorkerMessageFailedEvent::class => 'failed',
        ] + (getenv('OBSERVER') ? [WorkerRunningEvent::class => 'running'] : []);
    }

    public function started(): void
    {
        self::note('started', []);
    }

    public function received(WorkerMessageReceivedEvent $event): void
    {
        $delivery = $event->getEnvelope()->last(AmqpReceivedStamp::class)->getAmqpEnvelope();
        self::note('received', [
            'id' => $delivery->getMessageId(),
            'type' => $delivery->getHeader('type') ?: null,
            'retries' => RedeliveryStamp::getRetryCountFromEnvelope($event->getEnvelope()),
        ]);
    }

    public function handled(): void
    {
        self::note('handled', ['visible' => self::visible()]);
    }

    public function failed(WorkerMessageFailedEvent $event): void
    {
        self::note('failed', ['will_retry' => $event->willRetry()]);
    }

    public function running(WorkerRunningEvent $event): void
    {
        if (!$event->isWorkerIdle()) {
            self::note('running', ['visible' => self::visible()]);
        }
    }

    /** Returns how many orders another session sees. */
    private static function visible(): ?int
    {
        $conninfo = getenv('OBSERVER');
        return $conninfo ? (new \PDO("pgsql:$conninfo"))->query('SELECT count(*) FROM orders')->fetchColumn() : null;
    }

    private static function note(string $event, array $facts): void
    {
        $line = json_encode(['event' => $event, 'at' => microtime(true)] + $facts);
        file_put_contents(getenv('SCRATCH') . '/events', "$line\n", FILE_APPEND);
    }
}
