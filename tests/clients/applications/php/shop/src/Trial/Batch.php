<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Shop\Trial;

use Symfony\Component\Messenger\Handler\Acknowledger;
use Symfony\Component\Messenger\Handler\BatchHandlerInterface;
use Symfony\Component\Messenger\Handler\BatchHandlerTrait;

final class Batch implements BatchHandlerInterface
{
    use BatchHandlerTrait;

    public function __invoke(\ArrayObject $message, ?Acknowledger $ack = null): mixed
    {
        return $this->handle($message, $ack);
    }

    private function process(array $jobs): void
    {
        foreach ($jobs as [, $ack]) {
            $ack->ack();
        }
    }
}
