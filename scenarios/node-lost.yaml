version: 1
title: A node loses power
description: |
  The manager detects a power loss only when the node's heartbeat timeout expires, 10 to 16 seconds
  later. Until then, the node's tasks are shown as running and are not replaced. Then the node is
  marked as Down and its tasks are rescheduled. The new tasks start after the restart delay of five
  seconds. `docker service ls` keeps counting the old tasks as running, so it shows 6/4. When the node
  returns, it reports its old tasks as failed, and no tasks move back to it.

cluster:
  managers: 1
  workers: 2

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 4 --constraint node.role==worker nginx
  - at: 20s
    crash: worker1
    note: Two of the four replicas stop answering.
  - at: 25s
    run: docker service ls
    note: The manager has not detected the failure yet and still shows 4/4.
  - at: 45s
    run: docker node ls
  - at: 46s
    run: docker service ps web
    note: The old tasks on worker1 still show their last reported state.
  - at: 47s
    run: docker service ls
  - at: 60s
    recover: worker1
  - at: 75s
    run: docker service ps web

expect:
  - {at: 25s, node: worker1, state: ready}
  - {at: 25s, output_of: docker service ls, contains: 4/4}
  - at: 25s
    service: web
    running: 4
    serving: 2
    why: The manager has not yet detected that two tasks are gone.
  - eventually: 37s
    node: worker1
    state: down
    why: The heartbeat timeout is three heartbeat periods.
  - {at: 46s, service: web, node: worker2, running: 4}
  - at: 47s
    output_of: docker service ls
    contains: 6/4
    why: The tasks on the failed node are still counted as running.
  - {at: end, node: worker1, state: ready}
  - at: end
    service: web
    node: worker1
    running: 0
    why: Swarm does not move tasks back to a node that returns.
