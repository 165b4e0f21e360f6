<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Shop\Trial;

/** Its name says what the handler does. */
final class Step
{
    public function __construct(public string $name)
    {
    }
}
