<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace App;

use Doctrine\Persistence\ManagerRegistry;
use Symfony\Component\EventDispatcher\EventSubscriberInterface;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpReceivedStamp;
use Symfony\Component\Messenger\Envelope;
use Symfony\Component\Messenger\Event;
use Symfony\Component\Messenger\Stamp;

/** Notes the worker's events, and what they show of their messages. */
final class Listener implements EventSubscriberInterface
{
    private Job $last;

    public function __construct(private readonly ManagerRegistry $doctrine)
    {
    }

    public static function getSubscribedEvents(): array
    {
        return [
            Event\WorkerMessageReceivedEvent::class => [['note'], ['received']],
            Event\WorkerMessageHandledEvent::class => [['note'], ['handled']],
            Event\WorkerMessageRetriedEvent::class => 'note',
            Event\WorkerMessageFailedEvent::class => [['note'], ['failed']],
            Event\WorkerRunningEvent::class => 'running',
            Event\WorkerStoppedEvent::class => 'stopped',
            Event\WorkerRateLimitedEvent::class => 'limited',
        ];
    }

    /** Only the ids that a scenario has chosen are the same in each run. */
    public static function facts(Envelope $envelope): array
    {
        $stamps = array_map(static fn (string $class): string => strrchr($class, '\\'), array_keys($envelope->all()));
        $stamps = array_diff($stamps, ['\TransportMessageIdStamp']);
        sort($stamps);
        $handled = $envelope->last(Stamp\HandledStamp::class);
        return [
            strtr(implode($stamps), ['\\' => ' ', 'Stamp' => '']),
            strstr((string) $envelope->last(Stamp\TransportMessageIdStamp::class)?->getId(), 'chosen'),
            Stamp\RedeliveryStamp::getRetryCountFromEnvelope($envelope),
            $envelope->last(TenantStamp::class)?->tenant,
            $handled?->getHandlerName(),
            $handled?->getResult(),
        ];
    }

    public function note(Event\AbstractWorkerMessageEvent $event): void
    {
        $envelope = $event->getEnvelope();
        note($envelope->getMessage(), substr($event::class, 47), $event->getReceiverName(), ...self::facts($envelope));
    }

    public function received(Event\WorkerMessageReceivedEvent $event): void
    {
        $this->last = $event->getEnvelope()->getMessage();
        $stamp = $event->getEnvelope()->last(AmqpReceivedStamp::class);
        $delivery = $stamp->getAmqpEnvelope();
        $names = ['ExchangeName', 'RoutingKey', 'ContentType', 'Priority', 'CorrelationId', 'ReplyTo', 'Expiration'];
        $values = array_map(static fn (string $name): mixed => $delivery->{"get$name"}(), $names);
        $id = strstr((string) $delivery->getMessageId(), 'chosen');
        $hasTag = is_int($delivery->getDeliveryTag());
        note($this->last, 'delivery', $stamp->getQueueName(), $id, $hasTag, $delivery->getHeader('mine'), ...$values);
    }

    public function handled(): void
    {
        if ($this->last->scenario === '<listener that throws>' && @mkdir(getenv('SCRATCH') . '/thrown')) {
            throw new \RuntimeException('the listener has a bug');
        }
    }

    public function failed(Event\WorkerMessageFailedEvent $event): void
    {
        note($event->getEnvelope()->getMessage(), 'error', $event->getThrowable()::class, $event->willRetry());
        if ($this->doctrine->getConnection()->isTransactionActive()) {
            $this->doctrine->getConnection()->rollBack();
        }
    }

    public function running(Event\WorkerRunningEvent $event): void
    {
        if (!$event->isWorkerIdle()) {
            note($this->last, 'running');
        }
    }

    public function stopped(): void
    {
        if (isset($this->last) && str_contains($this->last->scenario, 'stops')) {
            note($this->last, 'stopped');
        }
    }

    public function limited(Event\WorkerRateLimitedEvent $event): void
    {
        if (@mkdir(getenv('SCRATCH') . '/limited')) {
            note(new Limited('<rate limiter>', []), 'limited', $event->getTransportName());
        }
    }
}
