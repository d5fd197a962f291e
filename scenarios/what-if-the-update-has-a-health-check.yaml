version: 1
title: What if the update has a health check?
description: |
  The image needs five seconds before it listens. Without a health check, a task joins the routing
  mesh as soon as its process runs, and requests sent to it are refused. The update order start-first
  does not prevent that.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

images:
  shop:1: {warm_up: 5s}
  shop:2: {warm_up: 5s}

traffic:
  - {name: people, to: 8080, rate: 20, from: 10s, until: 60s}

steps:
  - at: 1s
    run: docker service create --detach --name shop --replicas 3 --publish 8080:80 shop:1
  - at: 15s
    run: docker service update --detach --image shop:2 shop

variants:
  - name: no health check
    expect: [{at: end, traffic: people, refused: {at_least: 80}}]
  - name: start-first, no check
    set: [shop.update-order=start-first]
    expect: [{at: end, traffic: people, refused: {at_least: 40}}]
  - name: health check
    set: [shop.health-check=on]
    expect: [{at: end, traffic: people, failed: 0}]
