version: 1
title: Stop first or start first, seen by the users
description: |
  Two services with one replica each are updated. With `stop-first`, the default, the old task stops
  before the new one starts, so all connections are refused for a few seconds. With `start-first`, one
  task is always available. The image drops in-flight requests on SIGTERM, but none are lost, because
  a task leaves the routing mesh two seconds before it receives the signal.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 2

images:
  shop:1: {service_time: 50ms, on_sigterm: drop}
  shop:2: {service_time: 50ms, on_sigterm: drop}

traffic:
  - {name: of-stopping, to: 8081, rate: 40, from: 10s, until: 60s}
  - {name: of-starting, to: 8082, rate: 40, from: 10s, until: 60s}
  - {name: patient, to: 8081, rate: 40, from: 10s, until: 60s, retries: 10, retry_after: 1s}

steps:
  - at: 1s
    run: docker service create --detach --name stopping --publish 8081:80 shop:1
  - at: 1s
    run: >-
      docker service create --detach --name starting --publish 8082:80 --update-order start-first
      shop:1
  - at: 30s
    run: docker service update --detach --image shop:2 stopping
  - at: 30s
    run: docker service update --detach --image shop:2 starting

expect:
  - at: end
    traffic: of-stopping
    refused: {at_least: 100}
    why: No task accepts connections after the old one stops and before the new one starts.
  - at: end
    traffic: of-starting
    failed: 0
    why: The old task is stopped only once the new one is running.
  - at: end
    traffic: patient
    failed: 0
    retried: {at_least: 100}
    why: A client that retries once a second gets an answer in the end.
