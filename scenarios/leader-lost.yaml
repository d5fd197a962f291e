version: 1
title: Three managers lose their leader
description: |
  The swarm has three managers and two workers, and the leader loses power. The other managers elect a
  new leader after they have had no heartbeat from the old one for at least ten seconds. Commands sent
  before the election hang. Tasks on the other nodes keep running. The task on the failed manager is
  rescheduled once the new leader marks that node as down.

cluster:
  managers: 3
  workers: 2

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 5 nginx
  - at: 8s
    run: docker node ls
  - at: 10s
    crash: manager1
  - at: 11s
    on: manager2
    run: docker node ls
    fails: true
    note: manager2 forwards the request to the failed leader, which never answers. It times out after 20 s.
  - at: 30s
    on: manager2
    run: docker service ls
  - at: 60s
    on: manager2
    run: docker node ls
    note: The new leader first marked every node as unknown, and waited about 30 s before marking manager1 as down.
  - at: 62s
    on: manager2
    run: docker service ps web
  - at: 70s
    recover: manager1
  - at: 90s
    run: docker node ls
    note: manager1, the old leader, is back as a follower.

expect:
  - always: {from: 8s, to: 90s}
    service: web
    running: {at_least: 4}
    why: Containers keep running while the swarm has no leader.
  - at: 85s
    service: web
    running: 5
  - at: 69s
    node: manager1
    state: down
  - at: end
    node: manager1
    state: ready
    tasks: 0
    why: Swarm does not move tasks back to a node that returns.
