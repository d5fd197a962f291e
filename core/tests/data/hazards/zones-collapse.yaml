version: 1
title: Two database replicas are spread over two zones
cluster:
  managers: [{name: manager, count: 3, availability: drain}]
  workers:
  - {name: a1, labels: {zone: a}}
  - {name: a2, labels: {zone: a}}
  - {name: b1, labels: {zone: b}}
steps:
- at: 1s
  run: docker service create -d --name db --replicas 2 --replicas-max-per-node 1 --placement-pref spread=node.labels.zone postgres:17
expect:
- {always: {from: 10s}, service: db, serving: {at_least: 1}}
until: 10m
