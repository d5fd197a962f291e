version: 1
title: Managers in three towns
description: |
  Managers at separate sites survive the loss of one site, but every write gets slower. Raft commits
  writes one at a time, each when a majority of the managers has stored it. With three managers, that
  majority is the leader and the manager nearest to it. Here a message between two sites takes 150 ms.
  A new service needs five writes before its tasks are assigned, and each write waits 300 ms for the
  round trip.

  Running tasks are not affected. Once manager2 moves to the site of manager1, writes are fast again,
  and manager3 still counts towards the quorum if one of the two fails.

cluster:
  managers: 3
  workers: 2

steps:
  - at: 0s
    slow: manager1, manager2, 150ms
  - at: 0s
    slow: manager1, manager3, 150ms
  - at: 0s
    slow: manager2, manager3, 150ms
  - at: 1s
    run: docker service create --detach --name far --replicas 2 --constraint node.role==worker nginx
    note: The command returns once the service is in the Raft store. Creating and assigning its tasks takes more writes.
  - at: 10s
    on: manager2
    run: docker service ls
    note: manager2 forwards reads to the leader too, so this command waits for one round trip.
  - at: 20s
    on: manager2
    run: docker service update --detach --force far
  - at: 40s
    slow: manager1, manager2, usual
    note: manager2 moves to the same site as manager1.
  - at: 41s
    run: docker service create --detach --name near --replicas 2 --constraint node.role==worker nginx
  - at: 50s
    crash: manager3
    note: manager1 and manager2 form a quorum, so writes do not need manager3.
  - at: 51s
    run: docker service scale --detach near=3

expect:
  - at: 2s
    service: far
    running: 0
  - at: 5s
    service: far
    running: 2
  - at: 42.5s
    service: near
    running: 2
    why: manager1 and manager2 form a quorum at one site, so writes are fast.
  - {at: end, service: near, running: 3}
