version: 1
title: What if traffic grows tenfold?
description: |
  A task handles one request at a time, in 100 ms. Two of them cope with 5 requests per second, but not
  with 50. Swarm does not add replicas by itself.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

images:
  shop: {capacity: 1, service_time: 100ms}

traffic:
  - {name: people, to: 8080, rate: 5, from: 5s, until: 45s}

steps:
  - at: 1s
    run: docker service create --detach --name shop --replicas 2 --publish 8080:80 shop

variants:
  - name: today
    expect: [{at: end, traffic: people, failed: 0}]
  - name: ten times
    set: [traffic=10x]
    expect: [{at: end, traffic: people, timed_out: {at_least: 500}}]
  - name: ten times, 6 replicas
    set: [traffic=10x, shop.replicas=6]
    expect: [{at: end, traffic: people, failed: 0}]
