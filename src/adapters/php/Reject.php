<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd;

/** Rolls the message back, and parks it as failed. */
class Reject extends \RuntimeException
{
    public function __construct(string $reason = '', ?\Throwable $previous = null)
    {
        parent::__construct($reason, 0, $previous);
    }
}
