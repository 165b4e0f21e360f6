<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

/**
 * Takes the place of Symfony's worker under `inboxctl init`. It describes what that worker would consume, and exits.
 *
 * @internal
 */
final class InitWorker
{
    private readonly CommandLine $usual;
    /** @var list<string> */
    private readonly array $names;
    /** @var list<string> */
    private array $notes = [];

    public function __construct(mixed $receivers, mixed ...$others)
    {
        if (!is_array($receivers)) {
            self::finish(['error' => "the script reads from its transport itself: let it use Messenger's Worker"]);
        }
        $this->names = array_map(strval(...), array_keys($receivers));
        $encoded = (string) getenv('INBOXD_INIT');
        $this->usual = unserialize(base64_decode($encoded), ['allowed_classes' => [CommandLine::class]]);
    }

    /** @param array<string, mixed> $options */
    public function run(array $options = []): never
    {
        try {
            self::finish($this->describe($options['queues'] ?? null));
        } catch (\Exception $error) {
            self::finish(['error' => $error->getMessage()]);
        }
    }

    /** A script may refer to this method for its signal handlers. */
    public function stop(): void
    {
    }

    /**
     * @param ?list<string> $onlyQueues
     * @return array<string, mixed>
     */
    private function describe(?array $onlyQueues): array
    {
        $transports = (class_exists(Description::class) ? TransportFactory::$last : null) ?? throw new \LogicException(
            'install the package inboxd/inboxd of this release, and ' . ($this->usual->isConsume()
                ? "add Inboxd\\Symfony\\InboxdBundle::class => ['all' => true] to bundles.php; then clear the cache"
                : 'wrap the transports and the worker with Inboxd\Symfony\Standalone')
        );
        $consumed = $this->consumed($transports);
        $consumers = [];
        foreach ($consumed as $name => $address) {
            foreach (array_intersect($address->queues, $onlyQueues ?? $address->queues) as $queue) {
                $consumers[$queue] ??= self::consumer($queue, $address->argumentsOf($queue))
                    + ['options' => $this->options((string) $name)];
            }
        }
        if ($consumers === []) {
            throw new \LogicException('the command consumes no queue of an AMQP transport');
        }
        $description = ['database' => $transports->database->conninfo()] + Description::of($transports, $consumed);
        if ($transports->database->hidesSettings()) {
            $this->notes[] = 'PDO does not reveal its DSN. Copy sslmode and its other parameters to conninfo.';
        }
        $this->advise($transports->catalog, array_keys($consumers), $description['queues']);
        $url = $_SERVER['DATABASE_URL'] ?? $_ENV['DATABASE_URL'] ?? null; // A file .env may have set it.
        return [
            'inboxd' => 'application',
            'consumers' => array_values($consumers),
            'notes' => $this->notes,
            'tls' => reset($consumed)->tls(),
            'variables' => (object) ($this->usual->variables + array_filter(['DATABASE_URL' => $url])),
            // src/ctl/init/choices.c reads these.
            'one_process' => count($consumers) > 1
                ? 'serves ' . count($consumers) . ' queues in one process, and prefers the first ones'
                : null,
            'unlimited' => 'handlers of Symfony',
        ] + $description;
    }

    /** @return array<string, Address> the worker's transports */
    private function consumed(TransportFactory $transports): array
    {
        [$consumed, $broker] = [[], null];
        foreach ($this->names as $name) {
            $address = $transports->addresses()[$name] ?? null;
            if ($address === null && $transports->catalog === null) {
                throw new \LogicException("the receiver $name is not an AMQP transport from Standalone::transport()");
            } elseif ($address === null) {
                throw new \LogicException("the transport $name is not AMQP: leave it to a worker of Symfony");
            } elseif ($address->broker !== ($broker ??= $address->broker)) {
                throw new \LogicException("the transport $name is on another broker or virtual host: run init for it");
            }
            $consumed[$name] = $address;
        }
        return $consumed;
    }

    /**
     * Symfony's worker needs no id, and rejects a failed message.
     *
     * @param array<string, mixed> $arguments
     * @return array<string, mixed>
     */
    private static function consumer(string $queue, array $arguments): array
    {
        // The adapter checks the application's connection at its start, and any other keeps its own login.
        $consumer = ['queue' => $queue, 'on_missing_key' => 'process', 'unprotected' => 'allow'];
        if (isset($arguments['x-dead-letter-exchange'])) {
            $key = $arguments['x-dead-letter-routing-key'] ?? null;
            $consumer['dead_letter'] = ['exchange' => $arguments['x-dead-letter-exchange']]
                + ($key === null ? [] : ['routing_key' => $key]);
        }
        return $consumer;
    }

    /** @return array<string, mixed> */
    private function options(string $name): array
    {
        $usual = $this->usual;
        $hasBundle = class_exists(InboxdBundle::class, false);
        return [
            'command' => $hasBundle ? $usual->consuming($name) : [...$usual->php, ...$usual->script],
            'directory' => $usual->directory,
        ];
    }

    /**
     * @param list<int|string> $consumed
     * @param list<string> $queues
     */
    private function advise(?Catalog $catalog, array $consumed, array $queues): void
    {
        $others = implode(', ', array_diff($queues, $consumed));
        array_push($this->notes, ...array_keys(array_filter([
            'Set workers to the number of processes that you run today.' => true,
            "The command does not consume these queues, so they get no consumer: $others." => $others !== '',
            'Let the script connect by DATABASE_URL or PGHOST.' => $catalog === null,
            Description::versionWarning() . '.' => Description::versionWarning() !== null,
        ])));
    }

    /** @param array<string, mixed> $answer */
    private static function finish(array $answer): never
    {
        file_put_contents('php://fd/3', json_encode($answer, JSON_UNESCAPED_SLASHES | JSON_INVALID_UTF8_SUBSTITUTE));
        exit(0);
    }
}
