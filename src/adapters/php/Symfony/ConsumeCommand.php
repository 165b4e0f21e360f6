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
use Symfony\Component\Console\Output\ConsoleOutputInterface;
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
        $this->loadHandlers();
        $channel->requireProbe($this->database->ask(...), "set doctrine.dbal.url to '%env(resolve:DATABASE_URL)%'");
        $log = $output instanceof ConsoleOutputInterface ? $output->getErrorOutput() : $output;
        $this->hideBanner($log);
        // Only the application installs the signal handlers of a command.
        return (new Runner($this->consumer, $this->transports, $this->dispatcher, $this->failureTransports))
            ->run(fn (): int => $this->getApplication()->doRun(self::arguments(), $log));
    }

    /** inboxd would report the banner's last line as the reason for a later crash. */
    private function hideBanner(OutputInterface $log): void
    {
        $verbosity = $log->getVerbosity();
        $log->setVerbosity(OutputInterface::VERBOSITY_QUIET);
        $this->dispatcher->addListener(WorkerStartedEvent::class, fn () => $log->setVerbosity($verbosity), PHP_INT_MAX);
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
}
