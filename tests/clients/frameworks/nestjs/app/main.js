// SPDX-License-Identifier: MIT
// Starts the application in the form that its argument names.
'use strict';
const { controllers, pool, record, rmq } = require('./tools.js');
const { Module } = require('@nestjs/common');
const { NestFactory } = require('@nestjs/core');
const { ServerRMQ, Transport } = require('@nestjs/microservices');
require('./handlers.js');

const form = process.argv[2];
const hook = (word, detail) => record(`hooks, ${form}`, word, [process.pid, detail]);
const deadLetters = queue => ({ deadLetterExchange: '', deadLetterRoutingKey: queue });

class Root {}
for (const name of ['onModuleInit', 'onApplicationBootstrap', 'onModuleDestroy', 'beforeApplicationShutdown',
  'onApplicationShutdown']) {
  Root.prototype[name] = signal => hook(name, signal);
}
Module({ controllers, providers: [{ provide: 'POOL', useValue: pool }] })(Root);

/** Lets SIGUSR2 return the unacknowledged messages to the queue, as a lost connection would. */
class RecoveringServer extends ServerRMQ {
  setupChannel(channel, callback) {
    process.on('SIGUSR2', () => channel.recover());
    return super.setupChannel(channel, callback);
  }
}

const FORMS = {
  async standalone() {
    const app = await NestFactory.createMicroservice(Root, rmq({ queue: 'auto' }));
    app.enableShutdownHooks();
    app.status?.subscribe(status => hook('status', status));
    await app.listen();
    hook('listens', typeof app.unwrap?.().isConnected);
  },
  async two() {
    const { options } = rmq({ queue: 'manual', noAck: false, queueOptions: deadLetters('dead') });
    for (const config of [{ strategy: new RecoveringServer(options) },
      rmq({ queue: 'loop', noAck: false, queueOptions: deadLetters('wait') })]) {
      await (await NestFactory.createMicroservice(Root, config)).listen();
    }
    hook('listens');
  },
  async hybrid() {
    const app = await NestFactory.create(Root);
    app.enableShutdownHooks();
    app.connectMicroservice({ transport: Transport.TCP, options: { host: '127.0.0.1', port: +process.env.TCP_PORT } });
    app.connectMicroservice(rmq({ queue: 'bound', exchange: 'topic', routingKey: 'fixed', wildcards: true }));
    app.connectMicroservice(rmq({
      queue: 'quorum', noAck: false, nackOnInternalError: true,
      queueOptions: { arguments: {
        'x-queue-type': 'quorum', 'x-delivery-limit': 2, 'x-dead-letter-exchange': '',
        'x-dead-letter-routing-key': 'dead',
      } },
    }), { inheritAppConfig: true });
    await app.startAllMicroservices();
    await app.listen(process.env.HTTP_PORT, '127.0.0.1');
    hook('listens', (await app.getUrl()).endsWith(process.env.HTTP_PORT));
  },
};
FORMS[form]();
