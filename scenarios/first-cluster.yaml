version: 1
title: First cluster
description: |
  The swarm has one manager and two workers. A web service is created on the workers and scaled up and
  down, and then one worker is drained. The scheduler spreads the tasks evenly. The drained node's
  tasks are rescheduled, and they do not move back when the node is active again.

cluster:
  managers:
    - {name: swarm-manager, address: 192.168.56.10}
  workers:
    - {name: swarm-worker1, address: 192.168.56.11}
    - {name: swarm-worker2, address: 192.168.56.12}

steps:
  - at: 1s
    run: >-
      docker service create --name web-alb --constraint node.role==worker --replicas 2
      --publish 8081:80 nginx
    note: The constraint keeps the tasks off the manager.
  - at: 12s
    run: docker service ls
  - at: 13s
    run: docker service scale web-alb=5
  - at: 25s
    run: docker service ps web-alb
  - at: 26s
    run: docker service scale web-alb=3
  - at: 40s
    run: docker node update --availability drain swarm-worker2
    note: swarm-worker2 is drained for maintenance. Its task is rescheduled to swarm-worker1.
  - at: 50s
    run: docker node ls
  - at: 51s
    run: docker service ps web-alb
  - at: 60s
    run: docker node update --availability active swarm-worker2
    note: swarm-worker2 is active again, but gets no tasks. Swarm does not rebalance.
  - at: 70s
    run: docker service create --detach --name big --reserve-memory 100GB redis
    note: No node has that much memory, so this task stays pending.
  - at: 75s
    run: docker service ps --no-trunc big

expect:
  - at: 11s
    service: web-alb
    running: 2
  - at: 11s
    service: web-alb
    node: swarm-worker1
    running: 1
  - at: 24s
    service: web-alb
    running: 5
  - at: 39s
    service: web-alb
    running: 3
  - at: 58s
    node: swarm-worker2
    tasks: 0
  - at: 58s
    service: web-alb
    node: swarm-worker1
    running: 3
    why: Tasks from a drained node are rescheduled to nodes that satisfy the constraint.
  - always: {from: 11s, to: 75s}
    service: web-alb
    running: {at_least: 1}
  - at: end
    node: swarm-worker2
    tasks: 0
    why: Swarm does not move tasks back to a node that returns.
  - at: end
    node: swarm-worker2
    availability: active
  - at: end
    task: big.1
    state: pending
    error: no suitable node (insufficient resources on 3 nodes)
