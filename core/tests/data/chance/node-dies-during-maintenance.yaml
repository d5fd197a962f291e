version: 1
title: Room for the loss of one worker
cluster:
  managers: [{name: manager, count: 3, availability: drain}]
  workers: [{name: w, count: 3, memory: 5GiB}]
steps:
- {at: 1s, run: docker service create -d --name api --replicas 4 --reserve-memory 2g nginx}
expect:
- {always: {from: 10s}, service: api, serving: {at_least: 3}, tolerate: 30s}
until: 10m
