// SPDX-License-Identifier: MIT
import { Column, Entity, PrimaryColumn } from 'typeorm';

@Entity('orders')
export class Order {
  @PrimaryColumn('text') id!: string;
  @Column('numeric') total!: number;
}

@Entity('mails')
export class Mail {
  @PrimaryColumn('text', { name: 'order_id' }) orderId!: string;
}
