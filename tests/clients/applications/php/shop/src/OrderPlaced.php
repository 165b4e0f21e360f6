<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Shop;

final class OrderPlaced
{
    public function __construct(public readonly string $id, public readonly string $total)
    {
    }
}
