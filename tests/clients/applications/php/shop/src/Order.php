<?php

// SPDX-License-Identifier: MIT

declare(strict_types=1);

namespace Shop;

use Doctrine\ORM\Mapping as ORM;

#[ORM\Entity, ORM\Table(name: 'orders')]
class Order
{
    public function __construct(
        #[ORM\Id, ORM\Column] public string $id,
        #[ORM\Column(type: 'decimal', precision: 10, scale: 2)] public string $total,
    ) {
    }
}
