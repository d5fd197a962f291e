version: 1
title: Three managers lose their leader
description: |
  Three managers and two workers. The leader loses power. Nobody is told: the other managers
  notice when they have not heard of it for ten seconds or more, and elect another one. Until then
  commands hang. The tasks of the workers run on as if nothing had happened; those of the lost manager
  are replaced when the new leader has given it up.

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
    note: The call goes to the lost leader, which never answers. It times out after 20 s.
  - at: 30s
    on: manager2
    run: docker service ls
  - at: 60s
    on: manager2
    run: docker node ls
    note: The new leader knew nothing of the nodes at first, and gave manager1 half a minute.
  - at: 62s
    on: manager2
    run: docker service ps web
  - at: 70s
    recover: manager1
  - at: 90s
    run: docker node ls
    note: The old leader is back, and a follower now.

expect:
  - always: {from: 8s, to: 90s}
    service: web
    running: {at_least: 4}
    why: Managers do not have to agree for containers to run.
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
    why: Nothing moves back by itself.
