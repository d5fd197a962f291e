version: 1
title: A label is taken away
description: |
  Constraints also apply after a task is scheduled. When a node stops satisfying a constraint, the
  constraint enforcer rejects the task, and the task is rescheduled to a node that satisfies it.
  Placement preferences are not enforced in this way, so the tasks of `web` stay where they are.

cluster:
  managers: [{name: manager1, availability: drain}]
  nodes:
    - {name: worker1, role: worker, labels: {disk: ssd}}
    - {name: worker2, role: worker, labels: {disk: ssd}}
    - {name: worker3, role: worker}

steps:
  - at: 1s
    run: docker service create --detach --name db --replicas 2 --constraint node.labels.disk==ssd postgres
  - at: 2s
    run: docker service create --detach --name web --replicas 3 --placement-pref spread=node.labels.disk nginx
  - at: 10s
    run: docker node update --label-rm disk worker1
    note: Without the label, worker1 no longer satisfies the constraint of db.
  - at: 25s
    run: docker service ps db
  - at: 26s
    run: docker service ps web

expect:
  - {at: 9s, service: db, node: worker1, running: 1}
  - {at: 9s, service: db, node: worker2, running: 1}
  - {at: end, service: db, node: worker1, running: 0}
  - {at: end, service: db, node: worker2, running: 2}
  - at: 25s
    output_of: docker service ps --no-trunc db
    contains: assigned node no longer meets constraints
  - at: end
    service: web
    running: 3
  - always: {from: 8s}
    service: web
    running: 3
    why: A placement preference applies only when a task is scheduled.
