version: 1
title: A node returns, too early and too late
description: |
  A node that is partitioned for a few seconds reconnects before its heartbeat timeout expires, and
  its tasks are not affected. After a longer partition, the manager marks the node as down and
  reschedules its tasks. The old containers keep running on the partitioned node until it reconnects
  and is told to stop them. No tasks move back to it.

cluster:
  managers: 1
  workers: 2

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 4 --constraint node.role==worker nginx
  - at: 10s
    partition: worker1
  - at: 16s
    heal: network
    note: The partition ends before the heartbeat timeout of worker1 expires.
  - at: 30s
    run: docker service ps web
  - at: 40s
    partition: worker1
  - at: 70s
    run: docker node ps --filter desired-state=running worker2
    note: All four replicas are on worker2. Two old containers still run on worker1, where clients cannot reach them.
  - at: 80s
    heal: network
  - at: 100s
    run: docker service ps web

expect:
  - at: 39s
    node: worker1
    tasks: 2
    why: worker1 reconnected before its heartbeat timeout expired.
  - eventually: 57s
    node: worker1
    state: down
  - at: 75s
    service: web
    node: worker2
    running: 4
  - at: end
    node: worker1
    state: ready
    tasks: 0
    why: Swarm does not move tasks back to a node that returns.
