version: 1
title: A zone is lost, and with it the only manager
description: |
  One manager stands in one of three zones. When its zone loses power nothing that runs elsewhere
  stops, but nobody replaces what was lost, and nobody answers. When the power is back the manager
  finds everything on its disk, and goes on where it was.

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
    why: The store is on a disk without power, and knows of nothing.
  - at: 91s
    node: worker-b
    tasks: 2
  - at: end
    service: web
    running: 6
  - at: end
    node: worker-a
    state: ready
