<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Shop\Real;

use Doctrine\Persistence\ManagerRegistry;
use Psr\Container\ContainerInterface;
use Shop\Trial\Step;
use Symfony\Component\Messenger\Envelope;
use Symfony\Component\Messenger\Event\WorkerMessageFailedEvent;
use Symfony\Component\Messenger\Exception\UnrecoverableMessageHandlingException;
use Symfony\Component\Messenger\MessageBusInterface;
use Symfony\Component\Messenger\Stamp\DispatchAfterCurrentBusStamp;

/** Runs the steps of real_commits.py in Symfony, and uses what only `commit: real` allows. */
final class Handler
{
    public function __construct(
        private readonly ManagerRegistry $doctrine,
        private readonly MessageBusInterface $bus,
        private readonly ContainerInterface $transports,
    ) {
    }

    public function __invoke(Step $step): void
    {
        $steps = new Steps(
            $this->doctrine->getConnection()->getNativeConnection(),
            fn (string $word) => $this->send('next', $word),
            fn () => $this->bus->dispatch(new Step('look'), [new DispatchAfterCurrentBusStamp()]),
            new UnrecoverableMessageHandlingException('a bug'),
            new \DomainException('later'),
        );
        match ($step->name) {
            'memory', 'foreign' => $this->send($step->name, "<$step->name>"),
            'pay' => $this->pay(),
            'die' => $steps->again(),
            default => $steps->{$step->name}(),
        };
    }

    public function started(): void
    {
        if (getenv('ANNOUNCE')) {
            $this->send('next', '<started>');
        }
    }

    /** Ends the program once, after Symfony has sent its retry. The next attempt then fails in the same way. */
    public function failed(WorkerMessageFailedEvent $event): void
    {
        if ($event->getEnvelope()->getMessage()->name === 'die' && @mkdir(getenv('SCRATCH') . '/died')) {
            $this->doctrine->getConnection()->executeStatement('DELETE FROM orders');
            exit(1);
        }
    }

    private function pay(): void
    {
        if (@mkdir(getenv('SCRATCH') . '/declined')) {
            $this->transports->get('next')->send(new Envelope(new \ArrayObject(['name' => '<order>'])));
            throw new UnrecoverableMessageHandlingException('declined');
        }
        $this->send('next', '<order>');
    }

    private function send(string $transport, string $word): void
    {
        $this->transports->get($transport)->send(new Envelope(new Step($word)));
    }
}
