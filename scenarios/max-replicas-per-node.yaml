version: 1
title: Not more than two on a node
description: |
  `--replicas-max-per-node` sets a hard limit on the replicas that one node may run. This limits how
  many replicas one node failure takes down, but replicas stay pending when the other nodes are at the
  limit. With four replicas, three workers and a limit of two, the service can lose one worker but not
  two.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 4 --replicas-max-per-node 2 nginx
  - at: 10s
    run: docker node update --availability drain worker1
    note: worker2 and worker3 have room for the two tasks from worker1.
  - at: 20s
    run: docker service ls
  - at: 21s
    run: docker node update --availability drain worker2
    note: Only worker3 is left, and it may run only two replicas.
  - at: 40s
    run: docker service ps --no-trunc web
  - at: 41s
    run: docker node update --availability active worker1
    note: The pending tasks are scheduled as soon as worker1 is active again.

expect:
  - {at: 9s, service: web, running: 4}
  - {at: 19s, service: web, running: 4}
  - {at: 19s, output_of: docker service ls, contains: (max 2 per node)}
  - {at: 40s, service: web, running: 2}
  - {at: 40s, service: web, pending: 2}
  - {at: 40s, output_of: docker service ps --no-trunc web, contains: max replicas per node limit exceed}
  - {at: end, service: web, running: 4}
  - {at: end, service: web, node: worker1, running: 2}
