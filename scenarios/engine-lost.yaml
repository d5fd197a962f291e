version: 1
title: An engine dies, its containers do not
description: |
  Managers detect a failed node only by its missing heartbeats. A power loss, a killed engine and an
  engine stopped for an upgrade all look the same. Within about 15 seconds the node is marked as down
  and its tasks are rescheduled. On the node itself, the cases differ. A killed engine leaves its
  containers running, so for a while the service has more containers than replicas. An engine that is
  stopped cleanly stops its containers too.

  The task history shows the difference once the engine is back. After a kill, the engine stops the
  leftover containers and reports their tasks as Failed. After a clean stop, it reports the tasks as
  Shutdown, which is their desired state.

cluster:
  managers: 1
  workers: 2

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 4 --constraint node.role==worker nginx
  - at: 10s
    kill_engine: worker1
    note: The containers on worker1 keep running.
  - at: 11s
    on: worker1
    run: docker ps
    fails: true
    note: The command fails because the engine on worker1 is not running.
  - at: 40s
    run: docker service ls
    note: The manager counts the last reported state of the tasks on worker1, so it shows 6/4.
  - at: 45s
    recover: worker1
  - at: 55s
    run: docker service ps web
  - at: 60s
    stop_engine: worker2
    note: The engine stops cleanly, as it does during a Docker upgrade.
  - at: 100s
    recover: worker2
  - at: 115s
    run: docker service ps web

expect:
  - {at: 18s, node: worker1, state: ready}
  - {at: 39s, node: worker1, state: down}
  - {at: 39s, node: worker2, tasks: 4}
  - {at: 54s, node: worker1, state: ready, why: worker1 is ready again but gets no tasks back.}
  - {at: 59s, node: worker1, tasks: 0}
  - {at: 95s, node: worker1, tasks: 4}
  - {at: 120s, service: web, running: 4}
