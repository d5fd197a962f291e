version: 1
title: Rolling update, Redis 6.0 to 6.2.5
description: |
  A database service is updated to a newer image. By default, Swarm replaces one task at a time and
  stops the old task before it starts the new one. During the update, the service is at most one
  replica short. The old tasks stay in the task history. Swarm also keeps the previous spec, which a
  rollback restores.

cluster:
  managers:
    - {name: swarm-manager, address: 192.168.56.10}
  workers:
    - {name: swarm-worker1, address: 192.168.56.11}
    - {name: swarm-worker2, address: 192.168.56.12}

images:
  redis:6.0-alpine: {size: 11MiB}
  redis:6.2.5-alpine: {size: 12MiB}

steps:
  - at: 1s
    run: docker service create --name my-database --replicas 3 --update-delay 10s redis:6.0-alpine
  - at: 15s
    run: docker service update --image redis:6.2.5-alpine my-database
    note: The command blocks until all three tasks are replaced and stable.
  - at: 22s
    run: docker service ps my-database
    note: The first task has the new image. The update waits ten seconds before it replaces the next one.
  - at: 23s
    run: docker service inspect --pretty my-database
  - at: 60s
    run: docker service ps my-database
  - at: 65s
    run: docker service rollback my-database
    note: The rollback also replaces one task at a time, but --update-delay does not apply to it.

expect:
  - at: 14s
    output_of: docker service ls
    contains: 3/3
  - at: 22s
    output_of: docker service ps --filter desired-state=running --format '{{.Image}}' my-database
    contains: redis:6.0-alpine
  - {at: 23s, output_of: docker service inspect --pretty my-database, contains: 'update in progress'}
  - at: 55s
    output_of: docker service ps --filter desired-state=running --format '{{.Image}}' my-database
    lacks: redis:6.0-alpine
  - at: 63s
    output_of: docker service inspect --pretty my-database
    contains: update completed
    why: >-
      The update also waits for the delay after the last task. It then monitors the new tasks for the
      delay plus one second, because the monitor period is not longer than the delay.
  - at: end
    output_of: docker service ps --filter desired-state=running --format '{{.Image}}' my-database
    lacks: redis:6.2.5-alpine
    why: A rollback is an update to the previous spec.
  - always: {from: 10s}
    service: my-database
    running: {at_least: 2}
    why: The update replaces one task at a time, so at most one replica is missing.
