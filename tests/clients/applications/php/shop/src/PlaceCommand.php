<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Shop;

use Symfony\Component\Console\Attribute\AsCommand;
use Symfony\Component\Console\Command\Command;
use Symfony\Component\Console\Input\InputInterface;
use Symfony\Component\Console\Output\OutputInterface;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpStamp;
use Symfony\Component\Messenger\MessageBusInterface;

#[AsCommand('shop:place', 'Place an order for each id in a file of JSON')]
final class PlaceCommand extends Command
{
    public function __construct(private readonly MessageBusInterface $bus)
    {
        parent::__construct();
        $this->addArgument('file');
    }

    protected function execute(InputInterface $input, OutputInterface $output): int
    {
        foreach (json_decode(file_get_contents($input->getArgument('file'))) as $id) {
            $stamp = new AmqpStamp(attributes: ['message_id' => "placed-$id"]);
            $this->bus->dispatch(new OrderPlaced((string) $id, '12.50'), [$stamp]);
        }
        return self::SUCCESS;
    }
}
