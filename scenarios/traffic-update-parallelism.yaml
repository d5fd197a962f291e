version: 1
title: How many tasks may be replaced at once?
description: |
  Eight tasks handle 40 requests per second each, and clients send 200 per second, so five tasks are
  enough. An update stops as many tasks at once as its parallelism allows. With a parallelism of two,
  the update is quick and no request fails. With five, the remaining tasks are overloaded and requests
  time out. With one, the update takes almost twice as long as with two, for no benefit.
  `swarmlab sweep --vary PARALLELISM=1..8` compares all the values.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 4

environment: {PARALLELISM: 2}

images:
  shop:1: {service_time: 50ms, capacity: 2}
  shop:2: {service_time: 50ms, capacity: 2, warm_up: 3s}

traffic:
  - {name: people, to: 8080, rate: 200, arrivals: poisson, timeout: 2s, from: 10s, until: 80s}

steps:
  - at: 1s
    run: >-
      docker service create --detach --name shop --replicas 8 --publish 8080:80
      --health-cmd 'curl -f localhost' --health-interval 1s shop:1
  - at: 20s
    run: >-
      docker service update --detach --update-parallelism $PARALLELISM --image shop:2 shop

expect:
  - at: end
    traffic: people
    failed: 0
    why: Two tasks are unavailable at a time, and the other six handle the load.
  - at: 1m
    output_of: docker service inspect --format '{{.UpdateStatus.State}}' shop
    contains: completed
    why: The update is over within forty seconds.
