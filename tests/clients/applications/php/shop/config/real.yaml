# SPDX-License-Identifier: MIT
# Configures the steps of real_commits.py, which begin their own transactions.
framework:
  secret: none
  http_method_override: false
  serializer: {enabled: true}
  property_access: {enabled: true}
  messenger:
    serializer: {default_serializer: messenger.transport.symfony_serializer}
    transports:
      async:
        dsn: '%env(AMQP_URL)%/%env(QUEUE)%'
        retry_strategy: {max_retries: 1, delay: '%env(int:RETRY_DELAY)%'}
      next: '%env(AMQP_URL)%/%env(QUEUE)%.next'
      foreign: '%env(FOREIGN_URL)%/%env(QUEUE)%.next'
      memory: 'in-memory://'

services:
  doctrine: {class: Shop\Registry, arguments: ['%env(DATABASE_URL)%']}
  Shop\Real\Handler:
    arguments: ['@doctrine', '@messenger.default_bus', '@messenger.receiver_locator']
    tags:
      - messenger.message_handler
      - {name: kernel.event_listener, event: Symfony\Component\Messenger\Event\WorkerStartedEvent, method: started}
      - {name: kernel.event_listener, event: Symfony\Component\Messenger\Event\WorkerMessageFailedEvent, method: failed}
  Shop\Trial\Batch:
    tags: [messenger.message_handler]
