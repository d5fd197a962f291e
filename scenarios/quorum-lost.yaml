version: 1
title: Three managers lose two
description: |
  With two of three managers down, the swarm has no quorum and cannot elect a leader. Every command
  that needs a manager fails, and a container that exits is not replaced. Running tasks keep running.
  The swarm recovers without manual repair as soon as one of the two managers is back.

cluster:
  managers: 3
  workers: 2

steps:
  - at: 1s
    run: >-
      docker service create --detach --name web --replicas 4 --constraint node.role==worker nginx
  - at: 10s
    crash: manager1
  - at: 10s
    crash: manager2
  - at: 11s
    on: manager3
    run: docker node ls
    fails: true
    note: manager3 gets no answer from a leader, and the command times out after 20 s.
  - at: 60s
    on: manager3
    run: docker node ls
    fails: true
    note: manager3 has had no leader for so long that the command fails at once.
  - at: 61s
    on: manager3
    run: docker service scale web=6
    fails: true
  - at: 62s
    on: worker1
    run: docker node ls
    fails: true
  - at: 63s
    kill: web.1
    note: The swarm has no leader to replace the killed task.
  - at: 120s
    recover: manager2
  - at: 180s
    on: manager3
    run: docker service ls
  - at: 181s
    on: manager3
    run: docker service scale --detach web=6

expect:
  - at: 62s
    service: web
    running: 4
    why: Running tasks keep running without a quorum.
  - at: 119s
    service: web
    running: 4
    why: The Raft store still lists the killed task as running.
  - at: 175s
    service: web
    running: 4
    why: The new leader has replaced the killed task.
  - at: end
    service: web
    running: 6
