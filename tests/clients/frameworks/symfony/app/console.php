<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace App;

use Inboxd\Symfony\InboxdBundle;
use Symfony\Bundle\FrameworkBundle\Console\Application;
use Symfony\Bundle\FrameworkBundle\FrameworkBundle;
use Symfony\Component\Config\Loader\LoaderInterface;

require __DIR__ . '/autoload.php';

final class Kernel extends \Symfony\Component\HttpKernel\Kernel
{
    public function registerBundles(): iterable
    {
        return [new FrameworkBundle(), new InboxdBundle()];
    }

    public function registerContainerConfiguration(LoaderInterface $loader): void
    {
        $loader->load(__DIR__ . '/config.yaml');
    }

    public function getProjectDir(): string
    {
        return getenv('SCRATCH');
    }
}

$kernel = new Kernel(Kernel::MAJOR_VERSION < 6 ? 'old' : 'new', false);
if ($argv[1] !== 'send') {
    exit((new Application($kernel))->run());
}
$kernel->boot();
foreach (json_decode(file_get_contents($argv[2]), true) as $scenario => $steps) {
    $kernel->getContainer()->get(Handler::class)(new Sync($scenario, $steps));
}
