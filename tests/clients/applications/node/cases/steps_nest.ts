// SPDX-License-Identifier: MIT
// Runs the steps of real_commits.py in Nest, and uses what only `commit: real` allows.
import { Controller, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  ClientProxyFactory, Ctx, EventPattern, MessagePattern, Payload, RmqContext, Transport,
} from '@nestjs/microservices';
import { messageIds } from 'inboxd/nestjs';
import { concatMap, lastValueFrom } from 'rxjs';
import { pool, steps } from './steps';

const { AMQP_URL, QUEUE } = process.env as Record<string, string>;
const client = (url: string, queue: string) => ClientProxyFactory.create({
  transport: Transport.RMQ, options: { urls: [url], queue, noAssert: true, serializer: messageIds() },
});
const next = client(AMQP_URL, `${QUEUE}.next`);
const self = client(AMQP_URL, QUEUE);
// The adapter takes another spelling of the host for another broker.
const foreign = client(AMQP_URL.replace('127.0.0.1', 'localhost'), `${QUEUE}.next`);

@Controller()
class Steps {
  @EventPattern('nack')
  nack(@Ctx() context: RmqContext) {
    context.getChannelRef().nack(context.getMessage(), false, false);
  }

  @EventPattern('step')
  step(@Payload() name: string, @Ctx() context: RmqContext) {
    if (name === 'ask') return self.send('echo', '<reply>').pipe(concatMap(word => next.emit('next', word)));
    if (name === 'foreign') return foreign.emit('next', '<foreign>');
    if (name === 'pay') {
      const isFirst = !context.getMessage().fields.redelivered;
      if (isFirst) context.getChannelRef().nack(context.getMessage());
      return next.emit(isFirst ? 'declined' : 'paid', '<order>');
    }
    return steps(word => lastValueFrom(next.emit('next', word)),
      () => context.getChannelRef().nack(context.getMessage()))[name]();
  }

  @MessagePattern('echo')
  echo(@Payload() word: string) { return word; }
}

@Module({ controllers: [Steps], providers: [{ provide: 'POOL', useValue: pool }] })
class AppModule {}

const deadLetters = {
  noAck: false, noAssert: true, queueOptions: { deadLetterExchange: '', deadLetterRoutingKey: `${QUEUE}.next` },
};
const options = { urls: [AMQP_URL], queue: QUEUE, ...(process.env.DEAD_LETTERS ? deadLetters : {}) };
NestFactory.createMicroservice(AppModule, { transport: Transport.RMQ, options })
  .then(app => app.listen());
