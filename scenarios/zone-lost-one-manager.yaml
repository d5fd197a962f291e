version: 1
title: A zone is lost, and with it the only manager
description: |
  The only manager is in one of three zones. When that zone loses power, tasks in the other zones keep
  running, but the lost tasks are not rescheduled and no manager answers commands. When power returns,
  the manager loads the Raft store from its disk and replaces the lost tasks.

cluster:
  nodes:
    - {name: manager-a, role: manager, labels: {zone: a}}
    - {name: worker-a, labels: {zone: a}}
    - {name: worker-b, labels: {zone: b}}
    - {name: worker-c, labels: {zone: c}}

steps:
  - at: 1s
    run: >-
      docker service create --detach --name web --replicas 6 --constraint node.role==worker
      --placement-pref spread=node.labels.zone nginx
  - at: 10s
    crash: zone=a
  - at: 60s
    run: docker service ls
    fails: true
  - at: 61s
    on: worker-b
    run: docker node ls
    fails: true
  - at: 90s
    recover: zone=a
  - at: 130s
    run: docker node ls
  - at: 131s
    run: docker service ls

expect:
  - at: 89s
    service: web
    running: 6
    why: The only manager is down, so its Raft store still lists all six tasks as running.
  - at: 91s
    node: worker-b
    tasks: 2
  - at: end
    service: web
    running: 6
  - at: end
    node: worker-a
    state: ready
