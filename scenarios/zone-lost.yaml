version: 1
title: A whole zone is lost
description: |
  Each of three zones has one manager and one worker. One zone loses power. The other two managers
  keep the quorum and reschedule the lost tasks to the remaining zones.

cluster:
  nodes:
    - {name: manager-a, role: manager, labels: {zone: a}}
    - {name: manager-b, role: manager, labels: {zone: b}}
    - {name: manager-c, role: manager, labels: {zone: c}}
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
  - at: 65s
    on: manager-b
    run: docker node ls
  - at: 66s
    on: manager-b
    run: docker service ps web
  - at: 70s
    recover: zone=a

expect:
  - at: 9s
    node: worker-a
    tasks: 2
  - at: end
    service: web
    running: 6
  - at: end
    node: worker-a
    state: ready
    tasks: 0
