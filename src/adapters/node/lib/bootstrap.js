// SPDX-License-Identifier: MIT
// Lets the main file of a Nest application run without consuming or opening a port, and finds its microservices.
'use strict';
const { EventEmitter } = require('node:events');
const { declarationsOf } = require('./broker.js');
const { around, before, load } = require('./nest.js');
const { describe, findPackage, refuseToStart, shared } = require('./process.js');

/** Nothing tells that a main file is complete.  It counts as complete when it has not called Nest for this time. */
const QUIET_MS = 2000;
const GOLEVELUP = '@golevelup/nestjs-rabbitmq';

/** Replaces a connection of amqp-connection-manager. */
class NoConnection extends EventEmitter {
  isConnected = () => false;
  connect = () => Promise.reject(new Error('the microservice has no connection to the broker'));
  close = async () => {};
}

/**
 * @param {any} microservice
 * @returns {any} its server, which has another name in Nest 10
 */
const serverOf = microservice => microservice.serverInstance ?? microservice.server;

/**
 * An exclusive or unnamed queue belongs to one connection, so inboxd cannot consume it.
 * @param {any} server
 */
function isServable(server) {
  return server instanceof load('@nestjs/microservices').ServerRMQ && server.queue && !server.queueOptions.exclusive;
}

function refuseWithoutServer() {
  refuseToStart('the main file must start a microservice with Transport.RMQ, on a named queue that is not exclusive' +
    (findPackage(GOLEVELUP) ? `; ${GOLEVELUP} is not supported` : ''));
}

/** Makes sure that a failed start ends with its reason. */
function requireNest() {
  if (!findPackage('@nestjs/microservices')) refuseWithoutServer();
  load('@nestjs/core');
  // Nest ends the process by itself when it cannot make a provider.
  before(load('@nestjs/core/errors/exception-handler.js').ExceptionHandler.prototype, 'handle', (_, [error]) => {
    if (!shared.serves) shared.lastWords = describe(error);
  });
}

class Bootstrap {
  /** @type {Map<any, import('./broker.js').Call[]>} Maps each RabbitMQ server to its declarations. */
  servers = new Map();
  /** @type {Set<any>} Holds the applications that own a container, which the microservices of a hybrid do not. */
  applications = new Set();
  /** @type {Set<string>} Names what the main file starts, and inboxd does not serve. */
  skipped = new Set();
  /** @type {Set<string>} */
  warnings = new Set();
  hasShutdownHooks = false;
  #running = 0;
  #onChange = () => {};

  /** @param {(server: any, declarations: import('./broker.js').Call[]) => unknown} [connect] */
  constructor(connect) {
    const { NestApplication, NestApplicationContext, NestFactory } = load('@nestjs/core');
    const { NestMicroservice } = load('@nestjs/microservices');
    before(NestMicroservice.prototype, 'listen', microservice => this.#replaceListen(microservice, connect));
    before(NestApplication.prototype, 'startAllMicroservices', application => this.applications.add(application));
    before(NestApplication.prototype, 'listen', application => this.#replaceHttp(application));
    before(NestApplicationContext.prototype, 'enableShutdownHooks', () => (this.hasShutdownHooks = true));
    for (const [object, ...names] of [[NestFactory, 'create', 'createMicroservice'],
      [NestApplication.prototype, 'init', 'listen'], [NestMicroservice.prototype, 'init', 'listen']]) {
      for (const name of names) around(object, name, proceed => this.#count(proceed));
    }
    if (findPackage(GOLEVELUP)) this.#watchGolevelup();
  }

  /**
   * Waits for the end of the main file.
   * @param {string} [queue] ends the wait as soon as the application of this queue is initialised
   */
  async finished(queue) {
    /** @type {NodeJS.Timeout | undefined} */
    let timer;
    await new Promise(resolve => {
      process.once('beforeExit', resolve);
      this.#onChange = () => {
        clearTimeout(timer);
        if (this.#running !== 0 || this.applications.size === 0) return;
        const isReady = this.find(queue) && [...this.applications].every(application => application.isInitialized);
        timer = setTimeout(resolve, isReady ? 0 : QUIET_MS);
      };
    });
    if (this.servers.size === 0) refuseWithoutServer();
  }

  /** @param {string | undefined} queue */
  find(queue) {
    return [...this.servers.keys()].find(server => server.queue === queue);
  }

  /** @returns {any[]} the providers and controllers that have one instance */
  providers() {
    return [...this.applications].flatMap(({ container }) => [...container.getModules().values()])
      .flatMap(module => [...module.providers.values(), ...module.controllers.values()])
      .filter(provider => provider.instance && provider.isDependencyTreeStatic());
  }

  /** @param {() => unknown} call */
  async #count(call) {
    this.#running++;
    this.#onChange();
    try {
      return await call();
    } finally {
      this.#running--;
      this.#onChange();
    }
  }

  /**
   * @param {any} microservice
   * @param {ConstructorParameters<typeof Bootstrap>[0]} connect
   */
  #replaceListen(microservice, connect) {
    const server = serverOf(microservice);
    if (![...this.applications].some(({ container }) => container === microservice.container)) {
      this.applications.add(microservice);
    }
    server.close = async () => {};
    server.listen = async (/** @type {() => void} */ callback) => {
      if (isServable(server)) {
        const declarations = await declarationsOf(server);
        this.servers.set(server, declarations);
        server.server = new NoConnection();
        await connect?.(server, declarations);
        server._status$?.next('connected');
      } else {
        this.skipped.add(server.queueOptions ? 'a temporary queue' : server.constructor.name.replace(/^Server/, ''));
      }
      callback();
    };
  }

  /** @param {any} application */
  #replaceHttp(application) {
    this.applications.add(application);
    this.skipped.add('HTTP');
    application.httpAdapter.listen = (/** @type {any} */ port, /** @type {any[]} */ ...rest) => {
      application.httpServer.address = () => ({ address: '127.0.0.1', family: 'IPv4', port: port?.port ?? port });
      rest.at(-1)();
    };
  }

  #watchGolevelup() {
    const { prototype } = load(GOLEVELUP).AmqpConnection;
    for (const name of ['createSubscriber', 'createBatchSubscriber', 'createRpc']) {
      prototype[name] = () => refuseToStart(`the handlers of ${GOLEVELUP} are not supported, and would consume ` +
        'alongside inboxd: use @EventPattern and @MessagePattern, or set its option registerHandlers to false');
    }
    before(prototype, 'init', () => {
      this.warnings.add(`${GOLEVELUP} is not supported: what it publishes bypasses the outbox`);
    });
  }
}

exports.Bootstrap = Bootstrap;
exports.GOLEVELUP = GOLEVELUP;
exports.NoConnection = NoConnection;
exports.isServable = isServable;
exports.requireNest = requireNest;
exports.serverOf = serverOf;
