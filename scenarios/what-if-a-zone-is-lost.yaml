version: 1
title: What if a zone is lost?
description: |
  If the only manager is in the failed zone, the lost tasks are not rescheduled. With one manager in
  each of three zones, the other two managers keep the quorum and reschedule the tasks.

cluster:
  nodes:
    - {name: manager1, role: manager, availability: drain, labels: {zone: a}}
    - {name: worker-a, labels: {zone: a}}
    - {name: worker-b, labels: {zone: b}}
    - {name: worker-c, labels: {zone: c}}

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 6 --placement-pref spread=node.labels.zone nginx
  - {at: 10s, crash: zone=a}

until: 2m

variants:
  - name: 1 manager
    expect: [{at: end, service: web, serving: 4}]
  - name: 3 managers
    set: [managers=3]
    expect: [{at: end, service: web, serving: 6}]
