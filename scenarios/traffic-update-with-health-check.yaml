version: 1
title: The same update, with a health check
description: |
  With a health check, a new task is not RUNNING and not in the routing mesh until the check passes.
  The image still needs five seconds before it listens, but no request fails during the update. The
  update takes longer, and the service is one replica short while each new task starts.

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
    run: >-
      docker service create --detach --name shop --replicas 3 --publish 8080:80
      --health-cmd "curl -f localhost" --health-interval 2s shop:1
  - at: 30s
    run: docker service update --detach --image shop:2 shop

expect:
  - {at: 20s, service: shop, running: 3}
  - {at: 38s, service: shop, running: 2}
  - at: end
    traffic: people
    sent: 6000
    failed: 0
    why: A task gets no requests until it has passed its health check.
