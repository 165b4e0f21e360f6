<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Shop;

final class SendMail
{
    public function __construct(public readonly string $orderId)
    {
    }
}
