version: 1
title: What if more tasks are updated at once?
description: |
  The more tasks an update replaces at once, the sooner it finishes, and the fewer replicas are
  available while it runs.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

traffic:
  - {name: people, to: 8080, rate: 20, from: 5s, until: 50s}

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 6 --publish 8080:80 nginx:1.27
  - at: 10s
    run: docker service update --detach --image nginx:1.28 web

variants:
  - name: 1 at a time
    expect: [{always: {from: 5s}, service: web, serving: {at_least: 5}}]
  - name: 3 at a time
    set: [web.update-parallelism=3]
    expect: [{at: end, traffic: people, failed: 0}]
  - name: all at once
    set: [web.update-parallelism=6]
    expect: [{at: end, traffic: people, failed: {at_least: 1}}]
