<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

// This file replaces vendor/autoload.php: the libraries are Debian's, and ADAPTER names the autoloader of inboxd's.
require_once getenv('ADAPTER');
require_once 'Doctrine/ORM/autoload.php';
require_once 'Symfony/Bridge/Doctrine/autoload.php';
require_once 'Symfony/Bundle/FrameworkBundle/autoload.php';
foreach (['Console', 'Dotenv', 'Messenger', 'PropertyAccess', 'Serializer', 'Yaml'] as $component) {
    require_once "Symfony/Component/$component/autoload.php";
}
require_once 'Symfony/Component/Messenger/Bridge/Amqp/autoload.php';
require_once 'Symfony/Component/Messenger/Bridge/Doctrine/autoload.php';

spl_autoload_register(static function (string $class): void {
    $file = __DIR__ . '/src' . strtr(substr($class, strlen('Shop')), '\\', '/') . '.php';
    if (str_starts_with($class, 'Shop\\') && is_file($file)) {
        require $file;
    }
});
