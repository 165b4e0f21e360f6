<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Shop\Trial;

use Doctrine\Persistence\ManagerRegistry;
use Psr\Container\ContainerInterface;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpStamp;
use Symfony\Component\Messenger\Envelope;
use Symfony\Component\Messenger\MessageBusInterface;
use Symfony\Component\Messenger\Stamp\DelayStamp;
use Symfony\Component\Messenger\Stamp\DispatchAfterCurrentBusStamp;
use Symfony\Contracts\Service\ResetInterface;

final class Steps implements ResetInterface
{
    private int $sinceReset = 0;

    public function __construct(
        private readonly ManagerRegistry $doctrine,
        private readonly MessageBusInterface $bus,
        private readonly ContainerInterface $transports,
    ) {
    }

    public function __invoke(Step $step): void
    {
        $this->doctrine->getConnection()->insert('orders', ['id' => $step->name, 'total' => ++$this->sinceReset]);
        match ($step->name) {
            'delay' => $this->bus->dispatch(new Step('delayed'), [new DelayStamp(1500)]),
            'memory', 'elsewhere' => $this->transports->get($step->name)->send(new Envelope(new Step('lost'))),
            'topic' => $this->sendToTopic(),
            'fail' => $this->fail(),
            default => print("no end of the line"),
        };
    }

    public function reset(): void
    {
        $this->sinceReset = 0;
    }

    private function sendToTopic(): void
    {
        $stamp = new AmqpStamp('order.own', attributes: ['priority' => 3, 'headers' => ['n' => 7, 'raw' => "\xff"]]);
        $this->transports->get('topic')->send(new Envelope(new Step('first')));
        $this->transports->get('topic')->send(new Envelope(new Step("\xff"), [$stamp]));
    }

    private function fail(): never
    {
        $this->bus->dispatch(new Step('lost'), [new DispatchAfterCurrentBusStamp()]);
        throw new \DomainException("no such\narticle");
    }
}
