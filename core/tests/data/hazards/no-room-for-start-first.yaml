version: 1
title: A spare node makes room for start-first updates
cluster:
  managers: [{name: manager, count: 3, availability: drain}]
  workers:
  - {name: a-small, memory: 2GiB}
  - {name: w1, memory: 4GiB}
  - {name: w2, memory: 4GiB}
  - {name: w3, memory: 4GiB}
steps:
- at: 1s
  run: docker service create -d --name api --replicas 2 --reserve-memory 3g --update-order start-first nginx
- at: 5s
  run: docker service create -d --name queue --reserve-memory 1536m redis
expect:
- {at: end, service: api, pending: 0}
until: 10m
