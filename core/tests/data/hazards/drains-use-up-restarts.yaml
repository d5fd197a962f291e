version: 1
title: A service may be restarted twice
cluster:
  managers: [{name: manager, count: 3, availability: drain}]
  workers:
  - {name: w1}
  - {name: w2}
steps:
- at: 1s
  run: docker service create -d --name app --restart-max-attempts 2 nginx
expect:
- {at: end, service: app, serving: 1}
until: 10m
