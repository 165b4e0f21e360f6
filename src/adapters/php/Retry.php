<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd;

/** Rolls the message back, to run again later. */
class Retry extends \RuntimeException
{
    /** @param ?float $delay seconds until the next attempt, in place of the consumer's `retry.delays` */
    public function __construct(string $reason = '', public readonly ?float $delay = null, ?\Throwable $previous = null)
    {
        parent::__construct($reason, 0, $previous);
    }
}
