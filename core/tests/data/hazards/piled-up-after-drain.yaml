version: 1
title: Two workers share four replicas
cluster:
  managers: [{name: manager, count: 3, availability: drain}]
  workers:
  - {name: w1}
  - {name: w2}
steps:
- at: 1s
  run: docker service create -d --name web --replicas 4 nginx
expect:
- {always: {from: 10s}, service: web, serving: {at_least: 1}}
until: 10m
