version: 1
title: The leader is in the minority
description: |
  A network partition separates the leader and one other manager from the remaining three. Those three
  have a quorum and elect a new leader. For a while, the old leader still acts as leader. It answers
  reads from its own Raft store, but writes wait for a quorum and fail when it steps down. After the
  partition heals, the swarm has one leader, and the write sent to the old leader was never applied.

cluster:
  managers: 5
  workers: 2

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 4 nginx
  - at: 10s
    partition: manager1, manager2
  - at: 11s
    run: docker service ls
    note: The old leader still answers reads from its own Raft store.
  - at: 12s
    run: docker service create --detach --name lost nginx
    fails: true
    note: A write waits for a quorum that the old leader no longer has.
  - at: 55s
    run: docker node ls
    fails: true
  - at: 56s
    on: manager3
    run: docker node ls
  - at: 57s
    on: manager3
    run: docker service scale --detach web=6
  - at: 80s
    heal: network
  - at: 190s
    run: docker node ls
  - at: 191s
    run: docker service ls

expect:
  - at: 185s
    service: web
    running: 6
  - at: end
    node: manager1
    state: ready
