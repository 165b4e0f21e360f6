<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

require __DIR__ . '/../../../applications/php/shop/autoload.php';
// Symfony 7 needs this class, which Composer would copy to vendor/.
require_once '/usr/share/php/Composer/InstalledVersions.php';
Composer\InstalledVersions::reload(['root' => ['name' => 'app'], 'versions' => []]);
require_once 'Symfony/Component/Lock/autoload.php';
require_once 'Symfony/Component/RateLimiter/autoload.php';
foreach (['messages', 'Handler', 'BatchHandler', 'Listener'] as $file) {
    require __DIR__ . "/$file.php";
}
