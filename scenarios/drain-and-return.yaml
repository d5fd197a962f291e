version: 1
title: Why is nothing rebalanced when a node comes back?
description: |
  A node is drained for maintenance and then set to active again. Its tasks were rescheduled to other
  nodes and stay there, because Swarm moves a running task only when its node can no longer run it.
  The returning node has the fewest tasks, so it gets the next new ones. The usual way to rebalance is
  `docker service update --force`, which replaces every task.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 6 nginx
  - at: 10s
    run: docker node update --availability drain worker2
    note: Each old task is stopped before its replacement starts.
  - at: 20s
    run: docker service ps web
  - at: 21s
    run: docker node update --availability active worker2
    note: worker2 is active again, but runs no tasks.
  - at: 40s
    run: docker node ps worker2
  - at: 41s
    run: docker service scale --detach web=8
    note: The two new tasks go to the empty node. The old ones stay where they are.
  - at: 50s
    run: docker node ps worker2

expect:
  - {at: 9s, node: worker2, tasks: 2}
  - {at: 19s, service: web, running: 6}
  - {at: 19s, node: worker2, tasks: 0}
  - {at: 19s, node: worker1, tasks: 3}
  - {at: 19s, node: worker3, tasks: 3}
  - at: 40s
    node: worker2
    tasks: 0
    why: Swarm does not move tasks back to a node that returns.
  - at: end
    node: worker2
    tasks: 2
    why: New tasks go to the node with the fewest tasks.
  - always: {from: 3s}
    service: web
    running: {at_least: 4}
    why: Only the tasks of the drained node were missing, and only for a moment.
