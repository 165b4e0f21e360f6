<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Inboxd\Channel;
use Psr\Container\ContainerInterface;
use Symfony\Component\Console\Command\Command;
use Symfony\Component\Console\Input\ArgvInput;
use Symfony\Component\Console\Input\InputArgument;
use Symfony\Component\Console\Input\InputInterface;
use Symfony\Component\Console\Output\NullOutput;
use Symfony\Component\Console\Output\OutputInterface;
use Symfony\Component\EventDispatcher\EventDispatcherInterface;
use Symfony\Component\Messenger\Event\WorkerStartedEvent;

/**
 * Checks that the application can run under inboxd, and runs messenger:consume.
 *
 * @internal
 */
final class ConsumeCommand extends Command
{
    public const NAME = 'inboxd:consume';

    private bool $isReady = false;

    /** @param list<string> $handlerClasses */
    public function __construct(
        private readonly Consumer $consumer,
        private readonly Database $database,
        private readonly TransportFactory $transports,
        private readonly EventDispatcherInterface $dispatcher,
        private readonly ?ContainerInterface $failureTransports,
        private readonly array $handlerClasses,
    ) {
        parent::__construct(self::NAME);
    }

    protected function configure(): void
    {
        $this->setDescription('Consume messages under inboxd, with the options of messenger:consume');
        $this->addArgument('transport', InputArgument::OPTIONAL, "The AMQP transport that has the consumer's queue");
        $this->ignoreValidationErrors();
    }

    protected function execute(InputInterface $input, OutputInterface $output): int
    {
        $hasGreeted = Channel::isOpen();
        $channel = Channel::open();
        if (!$hasGreeted) {
            Channel::refuse('write ' . self::NAME . ' in full in options.command');
        }
        $this->checkConsumer($channel->consumer);
        $this->loadHandlers();
        $channel->requireProbe($this->database->ask(...), "set doctrine.dbal.url to '%env(resolve:DATABASE_URL)%'");
        $this->dispatcher->addListener(WorkerStartedEvent::class, $this->start(...), PHP_INT_MIN);
        try {
            $status = $this->getApplication()->find('messenger:consume')->run(self::arguments(), new NullOutput());
            $this->consumer->answer();
            return $status;
        } catch (\Throwable $error) {
            if (!$this->isReady) {
                fwrite(STDERR, "$error\n");
                Channel::refuse('check options.command and framework.messenger: ' . $error->getMessage());
            }
            $this->consumer->abort($error);
            return self::FAILURE;
        }
    }

    /** @param array<string, mixed> $consumer */
    private function checkConsumer(array $consumer): void
    {
        if (!$consumer['outbox']) {
            Channel::refuse('set outbox: true for the consumer: retries and dispatched messages go through the outbox');
        }
        $hasId = '/(^|[\s,[])(required:|first:)?message_id($|[\s,|\]])/';
        if ($consumer['key'] !== null && preg_match($hasId, $consumer['key']) !== 1) {
            Channel::refuse("set key: message_id for the consumer: with {$consumer['key']} a retry is a duplicate");
        }
    }

    /** Symfony loads a handler for its first message. An error in its file would then fail messages, not the start. */
    private function loadHandlers(): void
    {
        foreach ($this->handlerClasses as $class) {
            try {
                class_exists($class);
            } catch (\CompileError $error) {
                Channel::refuse("{$error->getFile()}, line {$error->getLine()}: " . Channel::describe($error));
            }
        }
    }

    /** Builds the arguments of messenger:consume. The transport waits for messages, so the worker must not sleep. */
    private static function arguments(): ArgvInput
    {
        $words = $_SERVER['argv'];
        array_splice($words, (int) array_search(self::NAME, $words, true), 1, ['messenger:consume']);
        $input = new ArgvInput([...$words, '--sleep=0', '--no-interaction']);
        $input->setInteractive(false);
        return $input;
    }

    private function start(WorkerStartedEvent $event): void
    {
        $channel = Channel::open();
        $names = $event->getWorker()->getMetadata()->getTransportNames();
        if (count($names) !== 1) {
            Channel::refuse('name one transport in options.command; each queue needs a consumer of its own');
        }
        [$name, $queue] = [(string) $names[0], $channel->consumer['queue']];
        $address = $this->transports->addressOf($name)
            ?? Channel::refuse("name an AMQP transport in options.command: $name is none");
        if (!in_array($queue, $address->queues, true)) {
            Channel::refuse("set the consumer's queue to one of the transport $name: "
                . implode(', ', $address->queues));
        }
        $this->consumer->start($event->getWorker(), $address, $this->dispatcher);
        $failures = $this->failureTransports?->has($name) ? $this->failureTransports->get($name) : null;
        if ($failures instanceof Transport && ($refusal = $failures->refusal()) !== null) {
            Channel::refuse("set another failure_transport: $refusal");
        }
        $this->isReady = true;
        $channel->ready();
    }
}
