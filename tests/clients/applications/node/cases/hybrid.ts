// SPDX-License-Identifier: MIT
// This application serves HTTP and two queues, writes at its start, and does not read DATABASE_URL.
import { Controller, Get, Inject, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ClientProxy, ClientsModule, EventPattern, Transport } from '@nestjs/microservices';
import { TypeOrmModule } from '@nestjs/typeorm';
import { DataSource, Entity, PrimaryGeneratedColumn } from 'typeorm';

const { AMQP_URL, DIRECT_URL, PORT } = process.env as Record<string, string>;
const rmq = (queue: string, noAck = true) =>
  ({ transport: Transport.RMQ as const, options: { urls: [AMQP_URL], queue, noAck, prefetchCount: 10 } });

@Entity('Visit')
class Visit {
  @PrimaryGeneratedColumn() id!: number;
}

@Controller()
class Visits {
  @Inject('REPORTS') private readonly reports!: ClientProxy;

  constructor(private readonly db: DataSource, @Inject('FIRST') private readonly first: ClientProxy) {}

  onApplicationBootstrap() { return this.first.connect(); }

  @Get()
  page() { return this.first.emit('visit', 'page'); }

  @EventPattern('visit')
  visit(id: string) { return this.db.query('INSERT INTO orders (id) VALUES ($1)', [id]); }

  @EventPattern('report')
  report(id: string) { return this.reports.emit('report', id); }
}

const imports = [
  TypeOrmModule.forRoot({ type: 'postgres', url: DIRECT_URL, entities: [Visit] }),
  ClientsModule.register([{ name: 'FIRST', ...rmq('first') }, { name: 'REPORTS', ...rmq('reports') }]),
];
if (process.argv[2] === 'foreign') EventPattern()(Visits.prototype, 'visit', { value: Visits.prototype.visit });
if (process.argv[2] === 'golevelup') {
  const { RabbitMQModule, RabbitSubscribe } = require('@golevelup/nestjs-rabbitmq');
  RabbitSubscribe({ queue: 'third' })(Visits.prototype, 'visit', { value: Visits.prototype.visit });
  imports.push(RabbitMQModule.forRoot({ uri: AMQP_URL, enableControllerDiscovery: true }));
}

@Module({ imports, controllers: [Visits] })
class AppModule {}

NestFactory.create(AppModule).then(async app => {
  await app.get(DataSource).query("INSERT INTO mails VALUES ('start')");
  app.connectMicroservice(rmq('first'));
  app.connectMicroservice(rmq('second', process.argv[2] !== 'foreign'));
  await app.startAllMicroservices();
  await app.listen(PORT, '127.0.0.1');
  console.log('is listening');
});
