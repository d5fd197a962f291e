version: 1
title: A small and a large reservation
cluster:
  managers: [{name: manager, count: 3, availability: drain}]
  workers: [{name: a-small, memory: 4GiB}, {name: big, memory: 8GiB}]
operations: {only: [update, rollback, maintain big, outage big]}
steps:
- {at: 1s, run: docker service create -d --name cache --reserve-memory 3g redis}
- {at: 2s, run: docker service create -d --name db --reserve-memory 7g nginx}
expect:
- {at: end, service: db, serving: 1}
until: 10m
