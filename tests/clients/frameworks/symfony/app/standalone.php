<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

// This worker uses Messenger without FrameworkBundle.

namespace App;

use Inboxd\Symfony\Standalone;
use Shop\Registry;
use Symfony\Component\DependencyInjection\Container;
use Symfony\Component\EventDispatcher\EventDispatcher;
use Symfony\Component\Messenger;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpTransport;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\Connection;

require __DIR__ . '/autoload.php';

Standalone::greet();
$doctrine = new Registry(getenv('DATABASE_URL'));
$inboxd = new Standalone($doctrine->getConnection());
[$senders, $strategies, $failures] = [new Container(), new Container(), new Container()];
foreach (['idle', 'alone', 'spy_failed'] as $name) {
    $own = new AmqpTransport(Connection::fromDsn(getenv('AMQP_URL') . "/$name"));
    $senders->set($name, $inboxd->transport($name, $own));
}
$strategies->set('alone', new Messenger\Retry\MultiplierRetryStrategy(1, 50));
$failures->set('alone', $senders->get('spy_failed'));

$routes = new Messenger\Transport\Sender\SendersLocator([Alone::class => ['alone']], $senders);
$handler = new Handler($doctrine, new Messenger\MessageBus([new Messenger\Middleware\SendMessageMiddleware($routes)]));
$handlers = new Messenger\Handler\HandlersLocator([Alone::class => [$handler]]);
$bus = new Messenger\MessageBus([new Messenger\Middleware\HandleMessageMiddleware($handlers)]);

$dispatcher = new EventDispatcher();
$dispatcher->addSubscriber(new Listener($doctrine));
$dispatcher->addSubscriber(new Messenger\EventListener\SendFailedMessageForRetryListener($senders, $strategies));
$dispatcher->addSubscriber(new Messenger\EventListener\SendFailedMessageToFailureTransportListener($failures));
$worker = new Messenger\Worker(['idle' => $senders->get('idle'), 'alone' => $senders->get('alone')], $bus, $dispatcher);
exit($inboxd->run($worker->run(...), $dispatcher));
