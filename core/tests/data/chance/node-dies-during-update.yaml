version: 1
title: Two replicas that take a while to become healthy
cluster:
  managers: [{name: manager, count: 3, availability: drain}]
  workers: [{name: w, count: 3}]
images: {"web:1": {health: {passes_after: 20s}}}
steps:
- {at: 1s, run: docker service create -d --name web --replicas 2 --replicas-max-per-node 1 web:1}
expect:
- {always: {from: 1m}, service: web, serving: {at_least: 1}}
until: 10m
