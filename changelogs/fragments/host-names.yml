---
bugfixes:
  - >-
    An application with data keeps the host names of its containers in a move, a failover and a restore. RabbitMQ without ``hostname:`` opened an
    empty database. ``ringfleet why`` shows the ``hostname:`` that also survives Compose's next recreation.
