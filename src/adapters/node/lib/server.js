// SPDX-License-Identifier: MIT
// Extends Nest's RabbitMQ server with inboxd in place of its connection, so Nest still finds and runs the handlers.
'use strict';
const { setImmediate: nextTurn } = require('node:timers/promises');
const { redirectClients } = require('./client.js');
const { checkConnections } = require('./connections.js');
const { Delivery } = require('./delivery.js');
const { Reject } = require('./message.js');
const { findPackage, refuseToStart, requireInboxd, shared } = require('./process.js');
const { checkConnection, currentMessage, serveMessages } = require('./serve.js');

/**
 * @param {string} name
 * @returns {any}
 */
function load(name) {
  const path = findPackage(name);
  if (path === undefined) throw new Error(`${name} is not installed beside ${process.argv[1]}`);
  return require(path);
}

/**
 * Lets `observe` see each call of a method before it runs.
 * @param {any} prototype
 * @param {string} name
 * @param {(self: any, ...args: any[]) => void} observe
 */
function before(prototype, name, observe) {
  const original = prototype[name];
  prototype[name] = function (/** @type {unknown[]} */ ...args) {
    observe(this, ...args);
    return original.apply(this, args);
  };
}

const { ClientRMQ, NestMicroservice, ServerRMQ } = load('@nestjs/microservices');

/** @param {InboxdServer} server */
function attach(server) {
  if (shared.nest) refuseToStart('a process serves one queue: give each microservice its own main file and consumer');
  shared.nest = server;
  redirectClients(ClientRMQ, server.options);
  before(NestMicroservice.prototype, 'listen', application => {
    if (application.serverInstance === server) server.application = application;
  });
  before(load('@nestjs/core').NestApplication.prototype, 'listen', () => {
    refuseToStart('app.listen would serve HTTP in the transactions of messages: give the microservice a main file of ' +
      'its own, with NestFactory.createMicroservice');
  });
  const { RpcExceptionsHandler } = load('@nestjs/microservices/exceptions/rpc-exceptions-handler.js');
  before(RpcExceptionsHandler.prototype, 'handle', (_, exception) => {
    const delivery = currentMessage()?.delivery;
    if (delivery) delivery.exception ??= exception;
  });
}

class InboxdServer extends ServerRMQ {
  /** @type {any} */
  application;
  /** @type {Delivery} Holds the delivery whose handler is running. */
  #delivery = /** @type {any} */ (undefined);
  #consumer;

  /** @param {import('../nestjs.js').InboxdOptions} options */
  constructor(options = {}) {
    const consumer = requireInboxd();
    if (!consumer.outbox) refuseToStart('events and replies need the outbox: set "outbox: true" in the consumer');
    if (consumer.reply && !consumer.result) refuseToStart('"reply: true" needs "result: true" in the options');
    // Without noAck, Nest calls nack for a message that it drops.
    super({ queue: consumer.queue, ...options, noAck: false });
    this.#consumer = consumer;
    attach(this);
  }

  /** @param {() => void} callback */
  async listen(callback) {
    const { probe, except = [], wildcards } = this.options;
    if (probe) await checkConnection("the application's connection", probe, 'connect to DATABASE_URL');
    else await checkConnections(this.application.container, except);
    if (wildcards) this.initializeWildcardHandlersIfExist();
    this._status$.next('connected');
    callback();
    // The rest of the main file runs first, so that an unsupported call in it fails the start.
    nextTurn().then(() => serveMessages(message => this.#handle(message), () => this.application.close()));
  }

  async close() {}

  unwrap() {
    throw new Error('unwrap is not available under inboxd, which holds the connection to the broker');
  }

  /** @param {import('./message.js').Message} message */
  #handle(message) {
    const delivery = (this.#delivery = new Delivery(message));
    const { exchange, routingKey, redelivered, attempt } = message;
    // What the server sends on its own channel is a reply.
    this.channel = {
      nack: () => delivery.channel.nack(null, false, false),
      sendToQueue: async (/** @type {string} */ queue, /** @type {Buffer} */ content, /** @type {any} */ options) => {
        if (queue) delivery.replies.push({ content, options });
      },
    };
    delivery.track(this.handleMessage({
      content: message.body,
      fields: { consumerTag: 'inboxd', deliveryTag: 1, redelivered: redelivered || attempt > 1, exchange, routingKey },
      properties: { ...message.properties, headers: message.headers },
    }, delivery.channel));
    return delivery.conclude(this.#consumer.reply);
  }

  /**
   * Nest's own method neither waits for the stream of a handler nor sees its error.
   * @param {string} pattern
   * @param {{data: unknown}} packet
   * @param {unknown} context
   */
  async handleEvent(pattern, packet, context) {
    const handler = this.getHandlerByPattern(pattern);
    if (!handler) throw new Reject("no handler has the message's pattern");
    const delivery = this.#delivery;
    const run = async () => {
      try {
        await this.transformToObservable(await handler(packet.data, context)).forEach(() => {});
      } finally {
        this.onProcessingEndHook?.(this.transportId, context);
      }
    };
    const start = () => {
      const work = run();
      delivery.track(work);
      return work;
    };
    await (this.onProcessingStartHook ? this.onProcessingStartHook(this.transportId, context, start) : start());
  }

  /**
   * @param {unknown} stream
   * @param {(packet: unknown) => unknown} respond
   */
  send(stream, respond) {
    const delivery = this.#delivery;
    let end = () => {};
    delivery.track(new Promise(resolve => (end = () => resolve(undefined))));
    return super.send(stream, (/** @type {{isDisposed?: boolean}} */ packet) => {
      delivery.track((async () => respond(packet))());
      if (packet.isDisposed) end();
    });
  }

  /**
   * @param {{err?: unknown}} packet
   * @param {unknown[]} rest
   */
  sendMessage(packet, ...rest) {
    if (packet.err) {
      this.#delivery.hasErrorReply = true;
      this.#delivery.exception ??= packet.err;
    }
    return super.sendMessage(packet, ...rest);
  }
}

module.exports = { InboxdServer, before, load };
