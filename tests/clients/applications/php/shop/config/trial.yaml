# SPDX-License-Identifier: MIT
# Configures the shop with every feature that the tests try.
imports: [{resource: prod.yaml}]

framework:
  serializer: {enabled: true}
  property_access: {enabled: true}
  messenger:
    transports:
      # Each of these three transports is a way to consume the queue.
      retrying:
        dsn: '%env(AMQP_URL)%/%env(QUEUE)%'
        options: {exchange: {flags: 18}}
        retry_strategy: {max_retries: 2, delay: 300, multiplier: 2}
      json:
        dsn: '%env(AMQP_URL)%/%env(QUEUE)%'
        options: {exchange: {flags: 18}}
        serializer: messenger.transport.symfony_serializer
        retry_strategy: {max_retries: 1, delay: 0}
        failure_transport: failed
      failed: '%env(FAILED_DSN)%'
      topic:
        dsn: '%env(AMQP_URL)%/%env(QUEUE)%.topic?queues[%env(QUEUE)%.topic][binding_keys][]=order.*'
        options: {exchange: {flags: 18, type: topic, default_publish_routing_key: order.default}}
      elsewhere: '%env(AMQP_URL)%/%env(QUEUE)%?vhost=another'
      memory: 'in-memory://'
    routing:
      Shop\Trial\Step: retrying

services:
  _defaults: {autowire: true, autoconfigure: true}
  doctrine: {class: Shop\Registry, arguments: ['%env(default:database_url:OWN_DATABASE_URL)%']}
  Symfony\Component\Messenger\Bridge\Doctrine\Transport\DoctrineTransportFactory:
    arguments: ['@doctrine']
    tags: [messenger.transport_factory]
  Shop\Trial\Steps:
    arguments: {$transports: '@messenger.receiver_locator'}
    tags: [messenger.message_handler]
  Shop\Trial\SendCommand:
    arguments: {$transports: '@messenger.receiver_locator'}
  Shop\Trial\Listener: ~

parameters:
  database_url: '%env(DATABASE_URL)%'
  env(FAILED_DSN): 'doctrine://default'
