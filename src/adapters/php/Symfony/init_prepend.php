<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

// PHP runs this file before the application: see init.php. The application may have its own copy of the adapter.

namespace Inboxd\Symfony;

require __DIR__ . '/CommandLine.php';
require __DIR__ . '/InitWorker.php';

class_alias(InitWorker::class, 'Symfony\Component\Messenger\Worker');
// A script with a loop of its own must not consume either.
class_alias(InitWorker::class, 'Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpReceiver');
