version: 1
title: What if a worker dies during the update?
description: |
  A stop-first update leaves the service one replica short until the new task is healthy. If the node
  of the other replica fails during that time, the service is down. With start-first, the old task
  still serves. With either order, the update gets stuck if the new task is starting on the node that
  fails.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 2

images:
  shop:1: {health: {passes_after: 2s}}
  shop:2: {health: {passes_after: 12s}}

traffic:
  - {name: people, to: 8080, nodes: [manager1], rate: 10, from: 10s, until: 90s}

steps:
  - at: 1s
    run: docker service create --detach --name shop --replicas 2 --publish 8080:80 --health-interval 1s --health-start-period 30s shop:1
  - at: 15s
    run: docker service update --detach --image shop:2 shop
  - {at: 18s, crash: worker2}

variants:
  - name: stop-first
    expect: [{at: 20s, service: shop, serving: 0}]
  - name: start-first
    set: [shop.update-order=start-first]
    expect: [{always: {from: 10s}, service: shop, serving: {at_least: 1}}]
