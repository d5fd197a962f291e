version: 1
title: A zone is lost with two of five managers
description: |
  Five managers are spread over three zones, with two, two and one in each. Whichever zone fails, at
  least three managers are left, which is a quorum. Four managers would not be enough, because two of
  them would share a zone, and two of four are not a quorum. After zone a fails, losing any of the
  three remaining managers loses the quorum.

cluster:
  nodes:
    - {name: manager-a1, role: manager, labels: {zone: a}}
    - {name: manager-a2, role: manager, labels: {zone: a}}
    - {name: manager-b1, role: manager, labels: {zone: b}}
    - {name: manager-b2, role: manager, labels: {zone: b}}
    - {name: manager-c1, role: manager, labels: {zone: c}}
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
  - at: 70s
    on: manager-b1
    run: docker node ls
  - at: 71s
    on: manager-c1
    run: docker service scale --detach web=8
  - at: 100s
    crash: manager-c1
    note: Only two of the five managers are left, so the quorum is lost.
  - at: 150s
    on: manager-b1
    run: docker service scale web=9
    fails: true
  - at: 160s
    recover: zone=a
  - at: 220s
    on: manager-b1
    run: docker node ls

expect:
  - at: 99s
    service: web
    running: {at_least: 8}
    why: Three of the five managers are up, which is a quorum.
  - at: 155s
    service: web
    running: {at_least: 8}
    why: Running tasks keep running without a quorum.
  - at: end
    node: manager-a1
    state: ready
  - at: end
    node: manager-c1
    state: down
