# SPDX-License-Identifier: MIT
# No worker consumes the queues whose names begin with "spy".
framework:
  secret: none
  http_method_override: false
  serializer: {enabled: true}
  property_access: {enabled: true}
  lock: '%env(LOCK_DSN)%'
  messenger:
    default_bus: plain
    buses:
      plain: ~
      atomic:
        middleware:
          - Symfony\Bridge\Doctrine\Messenger\DoctrinePingConnectionMiddleware
          - Symfony\Bridge\Doctrine\Messenger\DoctrineCloseConnectionMiddleware
          - Symfony\Bridge\Doctrine\Messenger\DoctrineTransactionMiddleware
    transports:
      fanout:
        dsn: '%env(AMQP_URL)%/fanout'
        retry_strategy: {max_retries: 2, delay: 50}
      topic:
        dsn: '%env(AMQP_URL)%/topic'
        options:
          exchange: {type: topic, default_publish_routing_key: order.placed}
          queues:
            orders: {binding_keys: ['order.*', both], arguments: {x-max-priority: 5}}
            invoices: {binding_keys: [both]}
        serializer: messenger.transport.symfony_serializer
        retry_strategy: {max_retries: 1, delay: 50}
        failure_transport: failed
      direct:
        dsn: '%env(AMQP_URL)%/direct'
        options:
          exchange: {type: direct, default_publish_routing_key: normal}
          queues: {direct: {binding_keys: [normal]}}
        retry_strategy: {max_retries: 1, delay: 50}
        failure_transport: stored
      immediate:
        dsn: '%env(AMQP_URL)%/immediate'
        retry_strategy: {max_retries: 1, delay: 0}
      limited:
        dsn: '%env(AMQP_URL)%/limited'
      rejecting:
        dsn: '%env(AMQP_URL)%/rejecting'
        options: {queues: {rejecting: {arguments: {x-dead-letter-exchange: fanout_dead}}}}
      out:
        dsn: '%env(AMQP_URL)%/out'
        options:
          exchange: {type: topic, default_publish_routing_key: out.default}
          queues: {spy_out: {binding_keys: ['out.*']}}
        serializer: messenger.transport.symfony_serializer
      alone:
        dsn: '%env(AMQP_URL)%/alone'
      failed: '%env(AMQP_URL)%/spy_failed'
      empty: '%env(AMQP_URL)%/empty'
      stored: 'doctrine://default'
      foreign: 'in-memory://'
      sync: 'sync://'
    routing:
      App\Alone: alone
      App\Batched: fanout
      App\Direct: direct
      App\Fanout: fanout
      App\Foreign: foreign
      App\Immediate: immediate
      App\Limited: limited
      App\Out: out
      App\Rejecting: rejecting
      App\Several: [fanout, direct]
      App\Stored: stored
      App\Sync: sync
      App\Topic: topic
      App\Twice: fanout
      App\Unhandled: direct

when@old:
  framework: {messenger: {reset_on_message: true}}

when@new:
  framework:
    rate_limiter:
      slow: {policy: fixed_window, limit: 2, interval: '12 seconds', lock_factory: null}
    messenger: {transports: {limited: {rate_limiter: slow}}}

services:
  _defaults: {autowire: true, autoconfigure: true}
  App\Handler:
    public: true
    arguments: {$transports: '@messenger.receiver_locator'}
    tags:
      - {name: messenger.message_handler, handles: App\Direct}
      - {name: messenger.message_handler, handles: App\Fanout}
      - {name: messenger.message_handler, handles: App\Immediate}
      - {name: messenger.message_handler, handles: App\Limited}
      - {name: messenger.message_handler, handles: App\Rejecting}
      - {name: messenger.message_handler, handles: App\Several, from_transport: direct}
      - {name: messenger.message_handler, handles: App\Sync}
      - {name: messenger.message_handler, handles: App\Topic}
      - {name: messenger.message_handler, handles: App\Twice}
      - {name: messenger.message_handler, handles: App\Twice, method: second}
  App\BatchHandler:
    autoconfigure: false
    tags: [{name: messenger.message_handler, handles: App\Batched}]
  App\Listener: ~

  # DoctrineBundle would register these services, but Debian has no package of it.
  doctrine: {class: Shop\Registry, arguments: ['%env(DATABASE_URL)%']}
  Doctrine\Persistence\ManagerRegistry: '@doctrine'
  Symfony\Bridge\Doctrine\Messenger\DoctrineClearEntityManagerWorkerSubscriber: ~
  Symfony\Bridge\Doctrine\Messenger\DoctrineCloseConnectionMiddleware: ~
  Symfony\Bridge\Doctrine\Messenger\DoctrinePingConnectionMiddleware: ~
  Symfony\Bridge\Doctrine\Messenger\DoctrineTransactionMiddleware: ~
  Symfony\Component\Messenger\Bridge\Doctrine\Transport\DoctrineTransportFactory:
    arguments: ['@doctrine']
    tags: [messenger.transport_factory]
