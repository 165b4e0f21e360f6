<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Inboxd;

/** Rolls the message back.  It runs again when its entity has a success, or when wake() is called with the name. */
class Wait extends \RuntimeException
{
    public function __construct(string $name = '')
    {
        parent::__construct($name);
    }
}
