version: 1
title: Preference or constraint?
description: |
  Two services should run near their data in zone a. One uses a constraint, and the other uses a
  spread preference on the same label. A constraint is mandatory, so the tasks stay pending when no
  node in zone a is available. A preference never leaves a task pending, but it does not favour one
  zone either. It spreads the replicas evenly over the values of the label, and nodes without the
  label count as one more value.

cluster:
  managers: [{name: manager1, availability: drain}]
  nodes:
    - {name: near, role: worker, labels: {zone: a}}
    - {name: far, role: worker, labels: {zone: b}}
    - {name: unlabelled, role: worker}

steps:
  - at: 1s
    run: docker service create --detach --name strict --replicas 3 --constraint node.labels.zone==a nginx
  - at: 6s
    run: docker service create --detach --name wish --replicas 3 --placement-pref spread=node.labels.zone redis
    note: Zone a, zone b and the unlabelled node get one replica each. The preference does not favour zone a.
  - at: 12s
    run: docker node update --availability drain near
    note: The only node in zone a is drained.
  - at: 25s
    run: docker service ps strict
  - at: 26s
    run: docker service ps wish

expect:
  - {at: 5s, service: strict, node: near, running: 3}
  - {at: 11s, service: wish, node: near, running: 1}
  - {at: 11s, service: wish, node: far, running: 1}
  - {at: 11s, service: wish, node: unlabelled, running: 1}
  - at: end
    service: strict
    pending: 3
    why: A constraint is mandatory, and no available node satisfies it.
  - at: end
    service: wish
    running: 3
    why: A preference only chooses among the available nodes.
