version: 1
title: Pause is not drain
description: |
  A paused node keeps its running tasks and gets no new ones. This is useful for debugging a node,
  because its tasks are still there to inspect. If one of those tasks fails, its replacement is
  scheduled on another node.

cluster:
  managers: [{name: manager1, availability: drain}]
  nodes:
    - {name: worker1, role: worker}
    - {name: worker2, role: worker, joined: false}

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 2 nginx
    note: worker1 is the only worker, so it gets both replicas.
  - at: 5s
    join: worker2
  - at: 8s
    run: docker node update --availability pause worker1
  - at: 10s
    run: docker service scale --detach web=4
    note: Both new tasks go to worker2. The paused worker1 keeps its two tasks.
  - at: 16s
    run: docker service ps web
  - at: 20s
    kill: web.1
    note: A container on the paused node is killed. Its task is rescheduled to worker2.
  - at: 30s
    run: docker service ps web
  - at: 31s
    run: docker node ls

expect:
  - {at: 15s, node: worker1, tasks: 2}
  - {at: 15s, node: worker2, tasks: 2}
  - {at: 15s, node: worker1, availability: pause}
  - at: end
    node: worker1
    tasks: 1
    why: A task that fails on a paused node is replaced somewhere else.
  - {at: end, service: web, running: 4}
  - {at: end, output_of: docker service ps web, contains: 'task: non-zero exit (137)'}
