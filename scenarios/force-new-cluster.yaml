version: 1
title: A swarm without majority begins anew
description: |
  Two of three managers are lost and will not come back soon, so nobody can lead. The third one still
  knows everything: `docker swarm init --force-new-cluster` makes it the only manager of the same
  swarm. Services, secrets and tokens are kept, and what runs on workers runs on. Only the engine at
  which the line is typed starts again, and with it the containers there.

  The old managers are not forgotten as nodes, but they are no longer members of raft. One that comes
  back learns it from the first manager that it talks to, and joins again by itself half a minute
  later. One that was removed from the list of nodes has to leave and to join with a token.

cluster:
  managers: 3
  workers: 2

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 4 --constraint node.role==worker nginx
  - at: 1s
    run: docker service create --detach --name proxy --constraint node.hostname==manager3 haproxy
  - at: 30s
    crash: manager1
  - at: 30s
    crash: manager2
  - at: 90s
    on: manager3
    run: docker service scale web=6
    fails: true
    note: No majority, no change.
  - at: 100s
    on: worker1
    run: docker swarm init --force-new-cluster
    fails: true
    note: Only a manager knows the swarm.
  - at: 101s
    on: manager3
    run: docker swarm init --force-new-cluster
    note: >-
      The manager waits 8 s for its connections to the lost ones before it starts again. Then the workers
      have to find the one manager that is left, and may try the lost ones first.
  - at: 110s
    on: manager3
    run: docker node ls
    note: The nodes are still there; two of them are managers no longer.
  - at: 111s
    on: manager3
    run: docker service scale --detach web=6
  - at: 140s
    on: manager3
    run: docker node rm manager1
    note: It is no member of raft, so it need not be demoted first.
  - at: 150s
    recover: manager2
    note: It still believes in the old swarm. It will learn, and join again.
  - at: 240s
    on: manager3
    run: docker node ls
  - at: 250s
    recover: manager1
    note: Its node was removed. It has to join as a new one.
  - at: 280s
    on: manager1
    run: docker swarm leave --force
  - at: 281s
    on: manager1
    run: docker swarm join --token {token:manager} manager3:2377
  - at: 300s
    on: manager3
    run: docker node ls

expect:
  - at: 100s
    service: web
    running: 4
    why: Tasks run on without managers.
  - at: 128s
    service: web
    running: 6
    why: One manager is a majority of one.
  - at: 130s
    service: proxy
    running: 1
    why: Its container went with the engine, and was replaced.
  - at: 109s
    node: manager2
    state: unknown
  - at: 149s
    node: manager2
    state: down
  - at: end
    node: manager2
    state: ready
