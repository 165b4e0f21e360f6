<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

// Interprets the steps of framework.py under Symfony Messenger.

namespace Symfony\Component\Messenger;

use Doctrine\DBAL\DriverManager;
use Inboxd\Symfony\Standalone;
use Symfony\Component\EventDispatcher\EventDispatcher;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpTransport;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\Connection;

putenv('ADAPTER=' . getenv('ADAPTER') . '/autoload.php');
require __DIR__ . '/../../applications/php/shop/autoload.php';

Standalone::greet();
$connect = static fn (string $name) => DriverManager::getConnection(['url' => getenv($name)]);
$inboxd = new Standalone($db = $connect('DATABASE_URL'));
$serializer = new class implements Transport\Serialization\SerializerInterface {
    public function decode(array $encodedEnvelope): Envelope
    {
        return new Envelope(new \ArrayObject(json_decode($encodedEnvelope['body'])));
    }

    public function encode(Envelope $envelope): array
    {
        return ['body' => json_encode($envelope->getMessage()->getArrayCopy())];
    }
};
$open = static fn (string $queue) => $inboxd->transport(
    $queue,
    new AmqpTransport(Connection::fromDsn(getenv('AMQP_URL') . "/$queue"), $serializer)
);
$out = $open('out');
$note = static fn (string $name, mixed $value = null) =>
    file_put_contents(getenv('SCRATCH') . '/notes', json_encode([$name, $value]) . "\n", FILE_APPEND);

$run = static function (\ArrayObject $steps) use ($connect, $db, $note, $out): void {
    foreach ($steps as $step) {
        try {
            match ($step[0]) {
                'note' => $note($step[1]),
                'sql' => $db->executeStatement($step[1]),
                'show' => $note('saw', $db->fetchOne($step[1])),
                'other' => $note('saw', $connect('OTHER_URL')->fetchOne($step[1])),
                'variable' => $note('saw', getenv($step[1]) ?: 'sandbox'),
                'send' => $out->send(new Envelope(new \ArrayObject(["<$step[1]>"]))),
                'add' => $db->executeStatement(
                    'UPDATE total SET n = ?',
                    [$db->fetchOne('SELECT n FROM total, pg_sleep(0.01)') + 1]
                ),
            };
        } catch (\Doctrine\DBAL\Exception\DriverException) {
            // Some stories have statements that fail.
        }
    }
    $db->close();
};
$queues = explode(',', getenv('QUEUES'));
$bus = new MessageBus([new Middleware\HandleMessageMiddleware(new Handler\HandlersLocator(['*' => [$run]]))]);
$worker = new Worker(array_combine($queues, array_map($open, $queues)), $bus, $events = new EventDispatcher());
$events->addListener(Event\WorkerStartedEvent::class, static fn () => $note('started'));
exit($inboxd->run(static fn () => $worker->run(['sleep' => 20000]), $events));
