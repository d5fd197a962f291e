version: 1
title: Promote and demote
description: |
  A worker is promoted, and then managers are demoted one by one until one is left. A leader that is
  demoted transfers leadership to another manager. Docker refuses to demote the last manager, or a
  manager that is needed for the quorum.

cluster:
  managers: 2
  workers: 2

steps:
  - at: 1s
    run: docker node ls
  - at: 2s
    run: docker node promote worker1
  - at: 5s
    run: docker node ls
    note: With three managers, the swarm tolerates one manager failure.
  - at: 10s
    crash: manager2
  - at: 15s
    run: docker node demote worker1
    fails: true
    note: Demoting either of the two reachable managers would lose the quorum.
  - at: 16s
    run: docker node demote manager2
    note: The failed manager can be demoted.
  - at: 25s
    run: docker node demote manager1
    note: The leader demotes itself and transfers leadership to worker1.
  - at: 40s
    on: worker1
    run: docker node ls
  - at: 41s
    run: docker node ls
    fails: true
    note: manager1 is a worker now, so it cannot list the nodes.
  - at: 42s
    on: worker1
    run: docker node demote worker1
    fails: true
  - at: 43s
    on: worker1
    run: docker node rm manager2
    note: manager2 is down and no longer a Raft member, so it can be removed.

expect:
  - at: end
    node: manager1
    state: ready
