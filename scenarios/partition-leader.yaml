version: 1
title: The leader is in the minority
description: |
  Five managers; the leader and one more are cut off from the rest. The majority elects another
  leader. On the other side the old one believes for a while that it still leads: it answers
  questions with what it knew, but what is written there waits for a majority, and fails when it
  steps down. When the network is whole again there is one leader, and what the minority was asked
  to do has never happened.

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
    note: A question is answered.
  - at: 12s
    run: docker service create --detach --name lost nginx
    fails: true
    note: A write waits for a majority that the leader no longer has.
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
