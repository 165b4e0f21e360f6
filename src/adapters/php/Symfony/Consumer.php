<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Inboxd\Channel;
use Inboxd\Reject;
use Inboxd\Retry;
use Symfony\Component\EventDispatcher\EventDispatcherInterface;
use Symfony\Component\Messenger\Envelope;
use Symfony\Component\Messenger\Event\WorkerMessageFailedEvent;
use Symfony\Component\Messenger\Event\WorkerRunningEvent;
use Symfony\Component\Messenger\Exception\HandlerFailedException;
use Symfony\Component\Messenger\Exception\UnrecoverableExceptionInterface;
use Symfony\Component\Messenger\Stamp\SentToFailureTransportStamp;
use Symfony\Component\Messenger\Worker;

/**
 * Gives inboxd's messages to Symfony's worker, and answers by what the worker has done with them.
 *
 * The answer is sent when the worker asks for the next message, so the reset of services still belongs to the
 * transaction. But WorkerRunningEvent is the worker's hook after the acknowledgement. If the application listens
 * to it under `commit: at_end`, the answer is sent before that event, which then waits for the commit.
 *
 * @internal
 */
final class Consumer
{
    private Worker $worker;
    private ?Address $address = null;
    private ?Throttle $throttle = null;
    private int $deliveries = 0;
    /** If true, the worker has not yet returned from the last message. */
    private bool $isHandling = false;
    /** If true, the worker has acknowledged or rejected the message. */
    private bool $isSettled = false;
    private ?WorkerMessageFailedEvent $failure = null;
    private bool $isInFailureTransport = false;

    public function start(Worker $worker, string $name, Address $address, EventDispatcherInterface $dispatcher): void
    {
        [$this->worker, $this->address] = [$worker, $address];
        $this->throttle = Throttle::takeOver($worker, $name, $dispatcher);
        $hooks = array_filter($dispatcher->getListeners(WorkerRunningEvent::class), self::isOfApplication(...));
        $dispatcher->addListener(WorkerRunningEvent::class, fn () => $this->finish($hooks !== []), PHP_INT_MAX);
        $dispatcher->addListener(WorkerMessageFailedEvent::class, $this->noteFailure(...), PHP_INT_MAX);
    }

    /** Returns the address of the transport that is consumed, or null before the start. */
    public function address(): ?Address
    {
        return $this->address;
    }

    /** Returns at least once a second, so that the worker can look at its limits. */
    public function receive(): ?Delivery
    {
        $this->answer();
        $channel = Channel::open();
        if (!$channel->poll()) {
            return null;
        }
        if (($message = $channel->receive()) === null) {
            $this->worker->stop();
            return null;
        }
        [$this->isSettled, $this->failure, $this->isInFailureTransport] = [false, null, false];
        $this->isHandling = $this->throttle?->admit() ?? true;
        return $this->isHandling ? new Delivery($message, ++$this->deliveries) : null;
    }

    public function isHandling(): bool
    {
        return $this->isHandling && Channel::open()->message() !== null;
    }

    /** Returns whether this is the failed message, on its way to a retry or to a failure transport. */
    public function isFailed(Envelope $envelope): bool
    {
        return $this->failure?->getEnvelope()->getMessage() === $envelope->getMessage()
            && ($this->failure->willRetry() || $envelope->last(SentToFailureTransportStamp::class) !== null);
    }

    public function noteSettled(): void
    {
        $this->isSettled = true;
    }

    public function noteSent(Envelope $envelope): void
    {
        if ($this->failure !== null && $envelope->last(SentToFailureTransportStamp::class) !== null) {
            $this->isInFailureTransport = true;
        }
    }

    /** Answers the message that the worker has finished, if there is one. */
    public function answer(bool $awaitCommit = false): void
    {
        $channel = Channel::open();
        if ($channel->message() === null) {
            return;
        }
        $error = $this->failure?->getThrowable();
        $cause = $error instanceof HandlerFailedException ? $error->getPrevious() ?? $error : $error;
        $isSent = !$channel->message()->isWithheld;
        if ($this->failure !== null ? $isSent && $this->failure->willRetry() : $this->isSettled) {
            $channel->done(awaitCommit: $awaitCommit);
        } elseif ($error === null) {
            $channel->fail(new Retry('a listener or a batch handler has skipped the message'), countsForBreaker: false);
        } elseif ($isSent && $this->isInFailureTransport) {
            $warning = get_debug_type($this->failure->getEnvelope()->getMessage())
                . ' went to the failure transport after ' . get_debug_type($cause);
            $channel->done(warning: $warning, awaitCommit: $awaitCommit);
        } else {
            $channel->fail(new Reject(Channel::describe($cause), $error), countsForBreaker: false);
        }
        // If the commit was awaited, the next call answers the commit notification with done.
        [$this->isSettled, $this->failure] = [true, null];
    }

    /** Reports an exception that has ended the worker, for example one from a listener. */
    public function abort(\Throwable $error): void
    {
        $channel = Channel::open();
        if ($channel->hasRealCommits() && $this->isSettled) {
            $this->answer();
        }
        // Under `commit: real` a message without an answer is interrupted, as by any other end of the program.
        if ($channel->message() === null || $channel->hasRealCommits()) {
            fwrite(STDERR, "$error\n" . strtr(Channel::describe($error), "\n", ' ') . "\n");
        } elseif ($error instanceof UnrecoverableExceptionInterface) {
            $channel->fail(new Reject(Channel::describe($error), $error));
        } else {
            $channel->fail($error);
        }
    }

    private function noteFailure(WorkerMessageFailedEvent $event): void
    {
        $this->failure = $event;
    }

    private function finish(bool $hasHooks): void
    {
        // inboxd sends no further message before the answer, so a batch cannot grow.
        if (!$this->isSettled) {
            Internals::flushBatches($this->worker);
        }
        $this->isHandling = false;
        if ($hasHooks && !Channel::open()->hasRealCommits()) {
            $this->answer(awaitCommit: true);
        }
    }

    private static function isOfApplication(callable $listener): bool
    {
        $owner = (new \ReflectionFunction($listener(...)))->getClosureScopeClass();
        return !str_starts_with($owner?->name ?? '', 'Symfony\\');
    }
}
