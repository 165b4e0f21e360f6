<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Inboxd\Channel;
use Inboxd\Reject;
use Inboxd\Retry;
use Symfony\Component\EventDispatcher\EventDispatcherInterface;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpReceivedStamp;
use Symfony\Component\Messenger\Envelope;
use Symfony\Component\Messenger\Event\WorkerMessageFailedEvent;
use Symfony\Component\Messenger\Event\WorkerRunningEvent;
use Symfony\Component\Messenger\Exception\HandlerFailedException;
use Symfony\Component\Messenger\Exception\MessageDecodingFailedException;
use Symfony\Component\Messenger\Exception\UnrecoverableExceptionInterface;
use Symfony\Component\Messenger\Stamp\SentToFailureTransportStamp;
use Symfony\Component\Messenger\Transport\Serialization\SerializerInterface;
use Symfony\Component\Messenger\Worker;

/**
 * Gives inboxd's messages to Symfony's worker, and answers by what the worker has done with them.
 *
 * The answer is sent when the worker asks for the next message, so the reset of services still belongs to the
 * transaction. But WorkerRunningEvent is the worker's hook after the acknowledgement. If the application listens
 * to it, the answer is sent before that event, which then waits for the commit.
 *
 * @internal
 */
final class Consumer
{
    private Worker $worker;
    private ?Address $address = null;
    private bool $isHandled = false;
    private ?WorkerMessageFailedEvent $failure = null;
    private bool $isInFailureTransport = false;
    private int $idCount = 0;

    public function start(Worker $worker, Address $address, EventDispatcherInterface $dispatcher): void
    {
        [$this->worker, $this->address] = [$worker, $address];
        if (array_filter($dispatcher->getListeners(WorkerRunningEvent::class), self::isOfApplication(...)) !== []) {
            $dispatcher->addListener(WorkerRunningEvent::class, $this->commit(...), PHP_INT_MAX);
        }
        $dispatcher->addListener(WorkerMessageFailedEvent::class, $this->noteFailure(...), PHP_INT_MAX);
    }

    /** Returns the address of the transport that is consumed, or null before the start. */
    public function address(): ?Address
    {
        return $this->address;
    }

    /**
     * Returns at least once a second, so that the worker can look at its limits.
     *
     * @return list<Envelope>
     */
    public function receive(SerializerInterface $serializer): array
    {
        $this->answer();
        $channel = Channel::open();
        if (!$channel->poll()) {
            return [];
        }
        if (($message = $channel->receive()) === null) {
            $this->worker->stop();
            return [];
        }
        [$this->isHandled, $this->failure, $this->isInFailureTransport] = [false, null, false];
        $this->idCount = 0;
        try {
            $envelope = $serializer->decode(['body' => $message->body, 'headers' => $message->headers]);
        } catch (MessageDecodingFailedException $error) {
            $channel->fail(new Reject(Channel::describe($error), $error));
            return [];
        }
        return [$envelope->with(new AmqpReceivedStamp(new Delivery($message), $channel->consumer['queue']))];
    }

    /** Returns 16 hexadecimal digits for the id of a retry. Under `commit: real` each attempt gets the same ones. */
    public function newIdSuffix(string $transport): string
    {
        $message = Channel::open()->message();
        return $message?->hasRealCommits && $message->idempotencyKey !== null
            ? substr(hash('sha256', "$message->idempotencyKey $transport " . ++$this->idCount), 0, 16)
            : bin2hex(random_bytes(8));
    }

    public function noteHandled(): void
    {
        $this->isHandled = true;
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
        if ($this->isHandled || $this->failure?->willRetry()) {
            $channel->done(awaitCommit: $awaitCommit);
        } elseif ($error === null) {
            $channel->fail(new Retry('a listener of WorkerMessageReceivedEvent has skipped the message'));
        } elseif ($this->isInFailureTransport) {
            $warning = get_debug_type($this->failure->getEnvelope()->getMessage())
                . ' went to the failure transport after ' . get_debug_type($cause);
            $channel->done(warning: $warning, awaitCommit: $awaitCommit);
        } else {
            $channel->fail(new Reject(Channel::describe($cause), $error));
        }
        // If the commit was awaited, the next call answers the commit notification with done.
        [$this->isHandled, $this->failure] = [true, null];
    }

    /** Reports an exception that has ended the worker, for example one from a listener. */
    public function abort(\Throwable $error): void
    {
        $channel = Channel::open();
        if ($channel->message() === null) {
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

    private function commit(): void
    {
        $this->answer(awaitCommit: true);
    }

    private static function isOfApplication(callable $listener): bool
    {
        $owner = (new \ReflectionFunction($listener(...)))->getClosureScopeClass();
        return !str_starts_with($owner?->name ?? '', 'Symfony\\');
    }
}
