// SPDX-License-Identifier: MIT
import { Controller, Inject } from '@nestjs/common';
import { ClientProxy, Ctx, EventPattern, Payload, RmqContext } from '@nestjs/microservices';
import { InjectRepository } from '@nestjs/typeorm';
import { lastValueFrom } from 'rxjs';
import { Repository } from 'typeorm';
import { Mail, Order } from './entities';

@Controller()
export class OrdersController {
  constructor(
    @InjectRepository(Order) private readonly orders: Repository<Order>,
    @InjectRepository(Mail) private readonly mails: Repository<Mail>,
    @Inject('SHOP') private readonly client: ClientProxy,
  ) {}

  @EventPattern('order.placed')
  async book(@Payload() order: Order, @Ctx() context: RmqContext) {
    await this.orders.insert(order);
    await lastValueFrom(this.client.emit('order.booked', { id: order.id }));
    context.getChannelRef().ack(context.getMessage());
  }

  @EventPattern('order.booked')
  async mail(@Payload('id') orderId: string, @Ctx() context: RmqContext) {
    await this.mails.insert({ orderId });
    context.getChannelRef().ack(context.getMessage());
  }
}
