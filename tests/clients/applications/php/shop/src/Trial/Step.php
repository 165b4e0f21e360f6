<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Shop\Trial;

/** The name of a step says what the handler does. */
final class Step
{
    public function __construct(public string $name)
    {
    }
}
