<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

// Loads the library without Composer.
spl_autoload_register(static function (string $class): void {
    if (str_starts_with($class, 'Inboxd\\')) {
        $file = __DIR__ . strtr(substr($class, strlen('Inboxd')), '\\', '/') . '.php';
        if (is_file($file)) {
            require $file;
        }
    }
});

require_once __DIR__ . '/functions.php';
