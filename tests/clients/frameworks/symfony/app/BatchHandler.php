<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace App;

use Symfony\Component\Messenger\Handler\Acknowledger;
use Symfony\Component\Messenger\Handler\BatchHandlerInterface;
use Symfony\Component\Messenger\Handler\BatchHandlerTrait;

final class BatchHandler implements BatchHandlerInterface
{
    use BatchHandlerTrait;

    public function __construct(private readonly Handler $handler)
    {
    }

    public function __invoke(Job $job, ?Acknowledger $ack = null): mixed
    {
        return $this->handle($job, $ack);
    }

    private function process(array $jobs): void
    {
        foreach ($jobs as [$job, $ack]) {
            try {
                $ack->ack(($this->handler)($job));
            } catch (\DomainException $error) {
                $ack->nack($error);
            }
        }
    }
}
