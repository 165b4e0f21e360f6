<?php
// SPDX-License-Identifier: MIT
// symfony_publish.php QUEUE COUNT sends COUNT messages through the AMQP transport of Symfony Messenger, as JSON and
// with a message id.  Each is sent again with the stamp of a retry.

namespace App\Message;

use Symfony\Component\Messenger\Bridge\Amqp\Transport\{AmqpSender, AmqpStamp, Connection};
use Symfony\Component\Messenger\Envelope;
use Symfony\Component\Messenger\Stamp\RedeliveryStamp;
use Symfony\Component\Messenger\Transport\Serialization\Serializer;

foreach (['Messenger', 'Messenger/Bridge/Amqp', 'PropertyAccess', 'Serializer'] as $component) {
    require_once "Symfony/Component/$component/autoload.php";
}

final class OrderPlaced
{
    public function __construct(public string $id)
    {
    }
}

[, $queue, $count] = $argv;
// The queue is there already; the default exchange routes to it by its name.
$options = ['auto_setup' => false, 'confirm_timeout' => 30, 'exchange' => ['name' => '']];
$connection = Connection::fromDsn(getenv('INBOXD_TEST_AMQP_URI'), $options);
$sender = new AmqpSender($connection, Serializer::create());
for ($i = 0; $i < $count; $i++) {
    $stamp = new AmqpStamp($queue, AMQP_NOPARAM, ['message_id' => "symfony-$i"]);
    $envelope = new Envelope(new OrderPlaced("symfony-$i"), [$stamp]);
    $sender->send($envelope);
    $sender->send($envelope->with(new RedeliveryStamp(1)));
}
