# SPDX-License-Identifier: MIT
framework:
  secret: none
  http_method_override: false
  messenger:
    transports:
      async:
        # The exchange and the queue have the same name.  With these flags the exchange is deleted with the queue.
        dsn: '%env(AMQP_URL)%/%env(QUEUE)%?%env(AMQP_OPTIONS)%'
        options: {exchange: {flags: 18}}
    routing:
      Shop\OrderPlaced: async
      Shop\SendMail: async
    buses:
      messenger.bus.default:
        middleware: [Symfony\Bridge\Doctrine\Messenger\DoctrineTransactionMiddleware]

services:
  _defaults: {autowire: true, autoconfigure: true}
  Shop\Handlers:
    tags:
      - {name: messenger.message_handler, method: order, handles: Shop\OrderPlaced}
      - {name: messenger.message_handler, method: mail, handles: Shop\SendMail}
  Shop\PlaceCommand: ~

  # DoctrineBundle would register these services, but Debian has no package of it.
  doctrine: {class: Shop\Registry, arguments: ['%env(DATABASE_URL)%']}
  Doctrine\Persistence\ManagerRegistry: '@doctrine'
  Symfony\Bridge\Doctrine\Messenger\DoctrineTransactionMiddleware: ~
  Symfony\Bridge\Doctrine\Messenger\DoctrineClearEntityManagerWorkerSubscriber: ~
