version: 1
title: A slow link
description: |
  worker2 is at a remote site, so a message between it and the manager takes 400 ms instead of less
  than 1 ms. Its tasks start later, and the manager receives their status later. Nothing fails,
  because a heartbeat has five seconds to be answered. If worker2 did fail, the manager would also
  mark it as down slightly later.

cluster:
  managers: 1
  workers: 2

steps:
  - at: 1s
    slow: manager1, worker2, 400ms
  - at: 2s
    run: docker service create --detach --name web --replicas 2 --constraint node.role==worker nginx
    note: The manager sees the task on worker2 running 800 ms later than the task on worker1.
  - at: 10s
    run: docker service ps web
  - at: 60s
    slow: manager1, worker2, usual
  - at: 61s
    run: docker service update --detach --force web
  - at: 90s
    run: docker service ps --filter desired-state=running web

expect:
  - at: 3.5s
    service: web
    running: 1
    why: The task assignment takes 400 ms to reach worker2, and its status takes 400 ms to come back.
  - at: 5s
    service: web
    running: 2
  - at: end
    node: worker2
    state: ready
    why: Heartbeats from worker2 still arrive in time, so the node stays ready.
