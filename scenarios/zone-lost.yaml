version: 1
title: A whole zone is lost
description: |
  Three managers, each in its own zone, and workers in all of them. A zone loses power: one
  manager of three and a third of the workers. The others have a majority, and the tasks that were
  lost are replaced in the zones that are left.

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
