version: 1
title: Spread over zones
description: |
  Six replicas run on six workers in three zones, which have one, two and three workers. Without a
  placement preference, each worker gets one replica, so half of the replicas are in zone c. With
  `--placement-pref spread=node.labels.zone`, each zone gets two replicas, and the only worker in zone
  a runs both of that zone's replicas.

  The manager is drained, but it also has a zone label. SwarmKit groups nodes by the value of the
  label, including nodes that cannot run tasks. When the manager's label is removed, the manager forms
  a fourth group that cannot run its share. The scheduler hands that share to the other zones without
  counting the tasks it has just assigned to them. In a real swarm, the order of the zones is random.
  Here they are ordered by name, and zone a ends up with three replicas.

cluster:
  managers: [{name: manager1, availability: drain, labels: {zone: a}}]
  nodes:
    - {name: a1, role: worker, labels: {zone: a}}
    - {name: b1, role: worker, labels: {zone: b}}
    - {name: b2, role: worker, labels: {zone: b}}
    - {name: c1, role: worker, labels: {zone: c}}
    - {name: c2, role: worker, labels: {zone: c}}
    - {name: c3, role: worker, labels: {zone: c}}

steps:
  - at: 1s
    run: docker service create --detach --name plain --replicas 6 nginx
    note: Each worker gets one replica, so zone c has three.
  - at: 10s
    run: docker service rm plain
  - at: 20s
    run: docker service create --detach --name zoned --replicas 6 --placement-pref spread=node.labels.zone nginx
    note: Each zone gets two replicas, so the only worker in zone a runs two.
  - at: 30s
    run: docker service ps zoned
  - at: 35s
    run: docker service rm zoned
  - at: 40s
    run: docker node update --label-rm zone manager1
    note: The zone label is removed from the drained manager, which runs no tasks.
  - at: 41s
    run: docker service create --detach --name uneven --replicas 6 --placement-pref spread=node.labels.zone nginx
  - at: 50s
    run: docker service ps uneven

expect:
  - {at: 9s, service: plain, node: a1, running: 1}
  - {at: 9s, service: plain, node: c3, running: 1}
  - {at: 19s, node: a1, tasks: 0}
  - at: 29s
    service: zoned
    node: a1
    running: 2
    why: The preference balances replicas across zones, not across nodes.
  - {at: 29s, service: zoned, node: b1, running: 1}
  - {at: 29s, service: zoned, node: b2, running: 1}
  - {at: 29s, service: zoned, running: 6}
  - at: 49s
    service: uneven
    running: 6
    why: All six replicas run, but the number in each zone depends on the order in which the scheduler visits the zones.
