// SPDX-License-Identifier: MIT
// This is a microservice as in Nest's tutorial.  It knows nothing of inboxd.
import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ClientsModule, MicroserviceOptions, Transport } from '@nestjs/microservices';
import { TypeOrmModule } from '@nestjs/typeorm';
import { Mail, Order } from './entities';
import { OrdersController } from './orders.controller';

const broker = { urls: [process.env.AMQP_URL!], queue: process.env.QUEUE, queueOptions: { durable: true } };

@Module({
  imports: [
    TypeOrmModule.forRoot({ type: 'postgres', url: process.env.DATABASE_URL, entities: [Order, Mail] }),
    TypeOrmModule.forFeature([Order, Mail]),
    ClientsModule.register([{ name: 'SHOP', transport: Transport.RMQ, options: { ...broker, persistent: true } }]),
  ],
  controllers: [OrdersController],
})
class AppModule {}

async function bootstrap() {
  const app = await NestFactory.createMicroservice<MicroserviceOptions>(AppModule, {
    transport: Transport.RMQ,
    options: { ...broker, noAck: false, prefetchCount: 1 },
  });
  await app.listen();
}
bootstrap();
