<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd\Symfony;

use Inboxd\Channel;
use Symfony\Component\DependencyInjection\Compiler\PassConfig;
use Symfony\Component\DependencyInjection\ContainerBuilder;
use Symfony\Component\HttpKernel\Bundle\Bundle;

/** Adds the command inboxd:consume. In all other processes it only gives a message id to what is sent by AMQP. */
final class InboxdBundle extends Bundle
{
    public function __construct()
    {
        // The handshake precedes the container's compilation. The command in argv is checked, because child
        // processes inherit INBOXD_PROTOCOL.
        if (getenv('INBOXD_PROTOCOL') !== false && in_array(ConsumeCommand::NAME, $_SERVER['argv'] ?? [], true)) {
            Channel::open();
        }
    }

    public function build(ContainerBuilder $container): void
    {
        // ServicesPass must run after Messenger's compiler pass, which creates the buses.
        $container->addCompilerPass(new ServicesPass(), PassConfig::TYPE_BEFORE_OPTIMIZATION, -100);
    }
}
