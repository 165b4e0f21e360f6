<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Shop\Trial;

use Psr\Container\ContainerInterface;
use Symfony\Component\Console\Attribute\AsCommand;
use Symfony\Component\Console\Command\Command;
use Symfony\Component\Console\Input\InputArgument;
use Symfony\Component\Console\Input\InputInterface;
use Symfony\Component\Console\Output\OutputInterface;
use Symfony\Component\Messenger\Envelope;

#[AsCommand('trial:send', 'Send steps to a transport, without an id')]
final class SendCommand extends Command
{
    public function __construct(private readonly ContainerInterface $transports)
    {
        parent::__construct();
        $this->addArgument('transport')->addArgument('steps', InputArgument::IS_ARRAY);
    }

    protected function execute(InputInterface $input, OutputInterface $output): int
    {
        foreach ($input->getArgument('steps') as $name) {
            $this->transports->get($input->getArgument('transport'))->send(new Envelope(new Step($name)));
        }
        return self::SUCCESS;
    }
}
