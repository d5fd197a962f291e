version: 1
title: An update that drops requests
description: |
  The image needs five seconds before it listens, and the service has no health check. A task counts
  as running as soon as its process starts, so the routing mesh sends it connections, which are
  refused. The update moves on to the next task without waiting, and for a while only one of three
  replicas answers. `traffic-update-with-health-check` runs the same update with a health check.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

images:
  shop:1: {warm_up: 5s}
  shop:2: {warm_up: 5s}

traffic:
  - {name: people, to: 8080, rate: 100, from: 20s, until: 80s}

steps:
  - at: 1s
    run: docker service create --detach --name shop --replicas 3 --publish 8080:80 shop:1
  - at: 30s
    run: docker service update --detach --image shop:2 shop

expect:
  - {at: 29s, traffic: people, failed: 0}
  - at: end
    traffic: people
    refused: {at_least: 400}
    why: Every new task is in the routing mesh five seconds before it listens.
  - {at: end, traffic: people, timed_out: 0, reset: 0}
