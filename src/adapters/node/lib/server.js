// SPDX-License-Identifier: MIT
// Feeds the messages of inboxd to Nest's RabbitMQ server, which finds and runs the handlers, and observes their end.
'use strict';
const { queueRules } = require('./dead_letter.js');
const { Delivery } = require('./delivery.js');
const { around, before, load } = require('./nest.js');
const { currentMessage } = require('./serve.js');

/**
 * Makes the message wait for each method of a controller.  Nest stops waiting after the timeout of an interceptor, and
 * older releases also when another handler of the event has failed.
 */
function watchHandlers() {
  const { InterceptorsConsumer } = load('@nestjs/core/interceptors/interceptors-consumer.js');
  const { ListenersController } = load('@nestjs/microservices/listeners-controller.js');
  const { RpcExceptionsHandler } = load('@nestjs/microservices/exceptions/rpc-exceptions-handler.js');
  before(InterceptorsConsumer.prototype, 'intercept', (_, args) => {
    const [interceptors, , , , method] = args;
    const message = interceptors.length !== 0 && currentMessage();
    if (message) args[4] = () => message.waitFor(method());
  });
  before(ListenersController.prototype, 'transformToObservable', (_, [result]) => currentMessage()?.waitFor(result));
  before(RpcExceptionsHandler.prototype, 'handle', (_, [exception]) => {
    const delivery = currentMessage()?.delivery;
    if (delivery) delivery.exception ??= exception;
  });
}

/** A service is the one microservice that this process serves. */
class Service {
  /** @type {Delivery} Holds the latest delivery. */
  delivery = /** @type {any} */ (undefined);
  #deliveries = 0;

  /**
   * @param {any} server an instance of ServerRMQ or of a subclass
   * @param {import('./process.js').Consumer} consumer
   */
  constructor(server, consumer) {
    this.server = server;
    this.consumer = consumer;
    this.rules = queueRules(server);
    this.needsAck = !server.noAck;
    server.noAck = false; // Nest then calls nack for a message that it drops.
    watchHandlers();
    this.#watchEvents();
    this.#watchReplies();
  }

  /** @param {import('./message.js').Message} message */
  async handle(message) {
    if (!this.needsAck && message.hasRealCommits) await message.acknowledge();
    const delivery = (this.delivery = new Delivery(message, this, ++this.#deliveries));
    message.waitFor(Promise.resolve(this.server.handleMessage(delivery.raw(), delivery.channel)).catch(delivery.fail));
    return delivery.conclude();
  }

  /** @param {{add: (teardown: () => void) => void}} subscription */
  #waitFor(subscription) {
    this.delivery.message.waitFor(new Promise(resolve => subscription.add(() => resolve(undefined))));
    return subscription;
  }

  /** Nest neither waits for the stream of an event handler nor sees its error. */
  #watchEvents() {
    const { Observable, isObservable, tap } = load('rxjs');
    const watch = (/** @type {any} */ result) => (!isObservable(result) ? result :
      new Observable((/** @type {unknown} */ subscriber) =>
        this.#waitFor(result.pipe(tap({ error: this.delivery.fail })).subscribe(subscriber))));
    const handlers = this.server.getHandlers();
    for (const [pattern, handler] of handlers) {
      const watched = Object.assign(async (/** @type {unknown[]} */ ...args) => watch(await handler(...args)), handler);
      handlers.set(pattern, watched);
    }
    this.server.wildcardHandlers?.clear();
    if (this.server.options.wildcards) this.server.initializeWildcardHandlersIfExist?.();
    before(this.server, 'handleEvent', (_, [pattern]) => (this.delivery.pattern = String(pattern)));
  }

  #watchReplies() {
    let isLast = false;
    // What the server sends on its own channel is a reply.
    this.server.channel = {
      close() {},
      ack: () => this.delivery.settle('ack'),
      nack: (/** @type {[unknown, boolean, boolean]} */ ...args) => this.delivery.channel.nack(...args),
      sendToQueue: async (/** @type {string} */ _, /** @type {Buffer} */ content, /** @type {any} */ options) =>
        this.delivery.reply(content, options, isLast),
    };
    around(this.server, 'send', proceed => this.#waitFor(proceed()));
    around(this.server, 'sendMessage', (proceed, _, args) => {
      const { delivery } = this;
      const [{ err, isDisposed }] = args;
      isLast = isDisposed;
      if (err) {
        delivery.hasErrorReply = true;
        delivery.exception ??= err;
      }
      try {
        return proceed();
      } catch (error) {
        // Older releases of Nest would end the process over a reply that cannot be serialized.
        delivery.fail(error);
        args[0] = { err: { status: 'error', message: 'Internal server error' }, isDisposed: true };
        return proceed();
      }
    });
  }
}

exports.Service = Service;
