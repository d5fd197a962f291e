version: 1
title: One on every node
description: |
  A global service has no replica count. Every eligible node runs one task, and a node that joins
  later gets its task at once. When a node is drained, its task is stopped and not rescheduled. The
  node gets a new task when it is active again. A constraint only selects the eligible nodes, so it
  leaves no tasks pending.

cluster:
  managers: 1
  nodes:
    - {name: worker1, role: worker}
    - {name: worker2, role: worker}
    - {name: worker3, role: worker, joined: false}

steps:
  - at: 1s
    run: docker service create --detach --name agent --mode global --constraint node.role==worker prom/node-exporter
  - at: 8s
    run: docker service ls
  - at: 10s
    join: worker3
    note: worker3 joins and gets a task without any scaling.
  - at: 20s
    run: docker service ps agent
  - at: 21s
    run: docker node update --availability drain worker1
    note: The task on worker1 is stopped and not rescheduled.
  - at: 35s
    run: docker service ls
  - at: 36s
    run: docker node update --availability active worker1
  - at: 45s
    run: docker service ps agent

expect:
  - {at: 8s, output_of: docker service ls, contains: 2/2}
  - {at: 8s, service: agent, node: manager1, running: 0}
  - {at: 20s, service: agent, running: 3}
  - {at: 20s, service: agent, node: worker3, running: 1}
  - {at: 35s, service: agent, running: 2}
  - {at: 35s, service: agent, node: worker1, running: 0}
  - {at: end, service: agent, running: 3}
  - always: {from: 3s}
    service: agent
    node: worker2
    running: 1
    why: Changes to other nodes do not affect the task on worker2.
