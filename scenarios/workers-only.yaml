version: 1
title: Keep the work off the managers
description: |
  Two services run on the same cluster, one with the constraint `node.role==worker` and one without.
  The scheduler treats managers like any other node, so only the constraint keeps the first service
  off the manager. The constraint tests the node's actual role. Hostnames and labels do not affect it.

cluster:
  managers: 1
  workers: 2

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 4 --constraint node.role==worker nginx
    note: All four replicas go to the two workers, even though the manager is idle.
  - at: 6s
    run: docker service create --detach --name anywhere --replicas 3 redis
    note: Without a constraint, the first task goes to the node with the fewest tasks, which is the manager.
  - at: 12s
    run: docker service ps web
  - at: 13s
    run: docker service ps anywhere
  - at: 14s
    run: docker node ps manager1

expect:
  - {at: 5s, service: web, running: 4}
  - {at: end, service: web, node: manager1, running: 0}
  - {at: end, service: web, node: worker1, running: 2}
  - {at: end, service: web, node: worker2, running: 2}
  - at: end
    service: anywhere
    node: manager1
    running: {at_least: 1}
    why: A manager runs tasks unless it is drained or a constraint excludes it.
  - always: {from: 2s}
    node: manager1
    tasks: {at_most: 3}
