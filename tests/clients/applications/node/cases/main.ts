// SPDX-License-Identifier: MIT
// This application has a handler for each feature of Nest that must stay or be refused.  The first argument is a way to
// start.
import { Catch, Controller, Inject, Injectable, Module, Scope, UseFilters } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  ClientProxy, ClientsModule, Ctx, EventPattern, MessagePattern, Payload, RmqContext, RmqRecordBuilder, Transport,
} from '@nestjs/microservices';
import { TypeOrmModule } from '@nestjs/typeorm';
import { Reject, currentMessage } from 'inboxd';
import { InboxdServer } from 'inboxd/nestjs';
import { EMPTY, concatMap, lastValueFrom, of, timer } from 'rxjs';
import { DataSource } from 'typeorm';

const { AMQP_URL, DATABASE_URL, DIRECT_URL, QUEUE } = process.env as Record<string, string>;
const way = process.argv[2];
const broker = { urls: [AMQP_URL], queue: QUEUE, queueOptions: { durable: true } };

@Catch()
class Ignore {
  catch() { return EMPTY; }
}

@Injectable()
class Orders {
  constructor(readonly db: DataSource) {}
  add(id: string) { return this.db.query('INSERT INTO orders (id) VALUES ($1)', [id]); }
}

@Controller()
class Requests {
  @MessagePattern('several')
  several() { return of(1, 2, 3); }
}

@Controller({ scope: Scope.REQUEST })
class Events {
  constructor(
    private readonly orders: Orders,
    @Inject('NEXT') private readonly next: ClientProxy,
    @Inject('FOREIGN') private readonly foreign: ClientProxy,
  ) {}

  @MessagePattern('add')
  async add(@Payload() id: string) {
    await this.orders.add(id);
    return `added ${id}`;
  }

  @EventPattern('throws')
  async throws() {
    await this.orders.add('throws');
    this.next.emit('lost', {});
    throw new RangeError('too many');
  }

  @EventPattern('rejects')
  rejects() { throw new Reject('no such customer'); }

  @EventPattern('filtered')
  @UseFilters(Ignore)
  async filtered() {
    await this.orders.add('filtered');
    throw new Error('ignored');
  }

  @EventPattern('nack')
  async nack(@Payload() requeue: boolean, @Ctx() context: RmqContext) {
    await this.orders.add('nack');
    context.getChannelRef().nack(context.getMessage(), false, requeue);
  }

  @EventPattern('again')
  async again(@Ctx() context: RmqContext) {
    const { content, properties } = context.getMessage();
    const tried = properties.headers?.tried ?? '';
    await this.orders.add(`again ${tried.length}`);
    if (tried.length < 2) {
      const headers = { tried: `${tried}\0` };
      context.getChannelRef().sendToQueue(process.env.QUEUE, content, { ...properties, headers });
    }
  }

  @EventPattern('stream')
  stream() { return timer(30).pipe(concatMap(() => this.orders.add('stream'))); }

  @EventPattern('twice')
  first() { return this.orders.add('first'); }

  @EventPattern('twice')
  second() { return timer(20).pipe(concatMap(() => this.orders.add('second'))); }

  @EventPattern('unawaited')
  unawaited() {
    this.orders.db.query('SELECT pg_sleep(0.05)').then(() => this.orders.add('unawaited')).then(() => {
      this.next.emit('unawaited', new RmqRecordBuilder(1).setOptions({ priority: 3, headers: { a: 'b' } }).build());
    });
  }

  @EventPattern('late')
  late() { setTimeout(() => this.next.emit('late', 3), 100); }

  @EventPattern('forgotten')
  forgotten() { setTimeout(() => this.orders.db.query('SELECT 1').then(() => console.log('has read')), 100); }

  @EventPattern('pool')
  pool() {
    return Promise.all([1, 2, 3].map(n => this.orders.db.transaction(
      manager => manager.query('INSERT INTO orders (id) VALUES ($1)', [`pool ${n}`]))));
  }

  @EventPattern('hook')
  hook() { currentMessage()!.afterCommit(() => this.next.emit('hook', 2)); }

  @EventPattern('send')
  send() { return lastValueFrom(this.next.send('price', {})).catch(() => {}); }

  @EventPattern('foreign')
  elsewhere() { this.foreign.emit('a', {}); }

  @EventPattern('declares')
  declares(@Ctx() context: RmqContext) { return context.getChannelRef().assertQueue('a'); }
}

const others = {
  sequelize: () => new (require('sequelize').Sequelize)(DIRECT_URL),
  knex: () => require('knex')({ client: 'pg', connection: DIRECT_URL }),
  pg: () => ({ pool: new (require('pg').Pool)({ connectionString: DIRECT_URL }) }),
  broken: () => { throw new Error('a setting is missing'); },
}[way];

@Module({
  imports: [
    TypeOrmModule.forRoot({ type: 'postgres', url: way === 'direct' ? DIRECT_URL : DATABASE_URL }),
    ClientsModule.register([
      { name: 'NEXT', transport: Transport.RMQ, options: { ...broker, queue: `${QUEUE}.next` } },
      { name: 'FOREIGN', transport: Transport.RMQ, options: { urls: [new URL('/other', AMQP_URL).href] } },
    ]),
  ],
  controllers: [Requests, Events],
  providers: [Orders, { provide: 'OTHER', useFactory: others ?? (() => null) }],
})
class AppModule {}

const options = { ...broker, wildcards: true, exchange: 'amq.topic' };
NestFactory.createMicroservice(AppModule, way === 'strategy'
  ? { strategy: new InboxdServer(options) }
  : { transport: Transport.RMQ, options }).then(app => app.listen());
