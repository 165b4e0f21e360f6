<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Doctrine\DBAL\Connection;
use Inboxd\Channel;
use Symfony\Component\EventDispatcher\EventDispatcherInterface;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpTransport;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpTransportFactory;
use Symfony\Component\Messenger\Middleware\MiddlewareInterface;
use Symfony\Component\Messenger\Transport\TransportInterface;

/** Replaces InboxdBundle in a program without FrameworkBundle. Outside inboxd it only adds message ids. */
final class Standalone
{
    private readonly Consumer $consumer;
    private readonly TransportFactory $transports;

    public function __construct(Connection|\PDO $database)
    {
        self::greet();
        $this->consumer = new Consumer();
        $this->transports = new TransportFactory(new AmqpTransportFactory(), $this->consumer, new Database($database));
    }

    /** Sends the handshake if the program runs under inboxd. Call it before connecting or loading anything slow. */
    public static function greet(): void
    {
        if (getenv('INBOXD_PROTOCOL') !== false) {
            Channel::open();
            // A child process that loads the same code must not take itself for inboxd's program.
            putenv('INBOXD_PROTOCOL');
            unset($_ENV['INBOXD_PROTOCOL'], $_SERVER['INBOXD_PROTOCOL']);
        }
    }

    /** Returns the transport to use in place of $own. $name is its key among the worker's receivers, if it is one. */
    public function transport(string $name, TransportInterface $own): TransportInterface
    {
        if ($own instanceof AmqpTransport && $own::class === AmqpTransport::class) {
            $own = new AmqpTransportWithIds(Internals::connection($own), Internals::serializer($own));
        }
        return $this->transports->wrap($name, $own);
    }

    /** Returns the middleware to use in place of a DeduplicateMiddleware. */
    public function deduplication(MiddlewareInterface $own): MiddlewareInterface
    {
        return new Deduplication($own);
    }

    /** Calls $work, which runs a worker that has this dispatcher. Returns the exit code. */
    public function run(callable $work, EventDispatcherInterface $dispatcher): int
    {
        if (!Channel::isOpen()) {
            return (int) $work();
        }
        $advice = 'connect with DATABASE_URL, or with new PDO("pgsql:")';
        Channel::open()->requireProbe($this->transports->database->ask(...), $advice);
        return (new Runner($this->consumer, $this->transports, $dispatcher))->run($work);
    }
}
