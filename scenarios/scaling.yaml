version: 1
title: From two to five to three
description: |
  Scaling up fills the lowest free slots. Scaling down removes tasks from the nodes that have the
  most, so the remaining tasks stay evenly spread. Between equally loaded nodes, the highest slot
  numbers are removed first. Tasks removed by scaling down do not stay in the task history.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

steps:
  - at: 1s
    run: docker service create --name web --replicas 2 nginx
  - at: 15s
    run: docker service scale web=5
    note: Slots 3, 4 and 5 are new. The running tasks are not affected.
  - at: 30s
    run: docker service scale web=3
    note: worker1 and worker3 have two tasks each, and each loses one.
  - at: 45s
    run: docker service ps web
  - at: 46s
    run: docker service scale web=0
    note: A service that is scaled to zero replicas still exists.
  - at: 60s
    run: docker service ls

expect:
  - {at: 14s, service: web, running: 2}
  - {at: 29s, service: web, running: 5}
  - {at: 44s, service: web, running: 3}
  - {at: 44s, service: web, node: worker1, running: 1}
  - {at: 44s, service: web, node: worker2, running: 1}
  - {at: 44s, service: web, node: worker3, running: 1}
  - {at: 45s, task: web.1, state: running}
  - at: 45s
    output_of: docker service ps web
    lacks: Shutdown
    why: Tasks removed by scaling down are deleted and do not stay in the task history.
  - {at: end, service: web, running: 0}
  - {at: end, output_of: docker service ls, contains: 0/0}
