version: 1
title: Why is my task pending for ever?
description: |
  A service requires a node with the label `disk=ssd`, and no node has it. The tasks stay pending.
  They have not failed, and the scheduler does not retry on a timer. It tries again when a node
  changes, so adding the label is enough. `docker service ps --no-trunc` shows SwarmKit's error, and
  `swarmlab explain impossible-constraint.yaml db.1` shows the reason for each node.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

steps:
  - at: 1s
    run: docker service create --detach --name db --replicas 2 --constraint node.labels.disk==ssd postgres
  - at: 20s
    run: docker service ps --no-trunc db
    note: The tasks stay pending until a node satisfies the constraint.
  - at: 21s
    run: docker service ls
  - at: 30s
    run: docker node update --label-add disk=ssd worker2
    note: worker2 gets the label, and the scheduler assigns the pending tasks at once.
  - at: 40s
    run: docker service ps db

expect:
  - {at: 20s, service: db, pending: 2}
  - at: 20s
    task: db.1
    error: no suitable node (scheduling constraints not satisfied on 3 nodes; 1 node not available for new tasks)
  - {at: 20s, output_of: docker service ls, contains: 0/2}
  - at: 35s
    service: db
    node: worker2
    running: 2
    why: One node satisfies the constraint, so it gets both replicas.
