<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace App;

use Doctrine\Persistence\ManagerRegistry;
use Psr\Container\ContainerInterface;
use Shop\Order;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpStamp;
use Symfony\Component\Messenger\Exception;
use Symfony\Component\Messenger\MessageBusInterface;
use Symfony\Component\Messenger\Stamp;
use Symfony\Contracts\Service\ResetInterface;

/** Runs the steps of a job. */
final class Handler implements ResetInterface
{
    private Job $job;
    private int $sinceReset = 0;

    public function __construct(
        private readonly ManagerRegistry $doctrine,
        private readonly MessageBusInterface $bus,
        private readonly ?ContainerInterface $transports = null,
    ) {
    }

    public function __invoke(Job $job): string
    {
        [$this->job, $this->sinceReset] = [$job, $this->sinceReset + 1];
        $this->run(...$job->steps);
        return 'the result';
    }

    public function second(Twice $job): void
    {
        $this->job = $job;
        $this->write(2);
    }

    public function reset(): void
    {
        $this->sinceReset = 0;
    }

    private function run(array ...$steps): void
    {
        foreach ($steps as $step) {
            $this->{$step[0]}(...array_slice($step, 1));
        }
    }

    private function once(array ...$steps): void
    {
        if (@mkdir(getenv('SCRATCH') . '/once-' . md5($this->job->scenario . json_encode($steps)))) {
            $this->run(...$steps);
        }
    }

    private function transaction(array ...$steps): void
    {
        $this->doctrine->getConnection()->transactional(fn () => $this->run(...$steps));
    }

    private function begin(): void
    {
        $this->doctrine->getConnection()->beginTransaction();
    }

    private function rollBack(): void
    {
        $this->doctrine->getConnection()->rollBack();
    }

    private function close(): void
    {
        $this->doctrine->getConnection()->close();
    }

    private function sql(string $statement): void
    {
        $this->doctrine->getConnection()->executeStatement($statement);
    }

    private function write(int $number): void
    {
        $this->doctrine->getConnection()->insert('orders', ['id' => $this->job->scenario, 'total' => $number]);
    }

    private function persist(): void
    {
        $this->doctrine->getManager()->persist(new Order($this->job->scenario, (string) $this->sinceReset));
    }

    private function fail(string $kind = '', string $text = 'no such article'): never
    {
        throw match ($kind) {
            'unrecoverable' => new Exception\UnrecoverableMessageHandlingException($text),
            'recoverable' => new Exception\RecoverableMessageHandlingException($text),
            'stop' => new Exception\StopWorkerException($text),
            'error' => new \TypeError($text),
            '' => new \DomainException($text),
        };
    }

    private function signal(int $number): void
    {
        posix_kill(getmypid(), $number);
    }

    private function log(string $stream, string $text): void
    {
        file_put_contents($stream, $text);
    }

    private function inspect(): void
    {
        $this->transports->get('stored')->setup();
        note($this->job, $this->transports->get('stored')->find(0), $this->transports->get('empty')->getMessageCount());
    }

    private function send(string $class, array $steps, array $options): void
    {
        $stamps = array_map(static fn (string $name, mixed $value): Stamp\StampInterface => match ($name) {
            'after' => new Stamp\DispatchAfterCurrentBusStamp(),
            'amqp' => new AmqpStamp($value[0], attributes: $value[1] ?? []),
            'bus' => new Stamp\BusNameStamp($value),
            'delay' => new Stamp\DelayStamp($value),
            'tenant' => new TenantStamp($value),
            'transports' => new Stamp\TransportNamesStamp($value),
            'unique' => new Stamp\DeduplicateStamp($value, 3600),
        }, array_keys($options), $options);
        $sent = $this->bus->dispatch(new ("App\\$class")($this->job->scenario, $steps), $stamps);
        note($this->job, 'dispatched', ...Listener::facts($sent));
    }
}
