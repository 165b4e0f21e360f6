<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Shop;

use Doctrine\Persistence\ManagerRegistry;
use Symfony\Component\Messenger\MessageBusInterface;
use Symfony\Component\Messenger\Stamp\DispatchAfterCurrentBusStamp;

final class Handlers
{
    public function __construct(private readonly ManagerRegistry $doctrine, private readonly MessageBusInterface $bus)
    {
    }

    public function order(OrderPlaced $message): void
    {
        $this->doctrine->getManager()->persist(new Order($message->id, $message->total));
        $this->bus->dispatch(new SendMail($message->id), [new DispatchAfterCurrentBusStamp()]);
    }

    public function mail(SendMail $message): void
    {
        $this->doctrine->getConnection()->insert('mails', ['order_id' => $message->orderId]);
    }
}
