version: 1
title: Stop first, or start first?
description: |
  Two services are updated to an image that takes 20 seconds to start. With `stop-first`, the default,
  Swarm stops the old task before it starts the new one, so the replica is unavailable for those 20
  seconds. With `start-first`, the old task is stopped only once the new one is running. This needs
  capacity for one extra task, and both versions briefly serve at the same time.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

images:
  slow:1: {start: 20s}
  slow:2: {start: 20s}

steps:
  - at: 1s
    run: docker service create --detach --name stopping --replicas 2 slow:1
  - at: 1s
    run: docker service create --detach --name starting --replicas 2 --update-order start-first slow:1
  - at: 30s
    run: docker service update --detach --image slow:2 stopping
  - at: 30s
    run: docker service update --detach --image slow:2 starting
  - at: 40s
    run: docker service ls
    note: The service `stopping` shows 1/2, while `starting` still shows 2/2.
  - at: 41s
    run: docker service ps --filter desired-state=running starting
  - at: 90s
    run: docker service ls

expect:
  - {at: 29s, service: stopping, running: 2}
  - {at: 40s, service: stopping, running: 1}
  - {at: 40s, service: starting, running: 2}
  - always: {from: 25s}
    service: starting
    running: {at_least: 2}
    why: The old task is stopped only once the new one is running.
  - {at: end, service: stopping, running: 2}
  - at: 90s
    output_of: docker service ps --filter desired-state=running --format '{{.Image}}' starting
    lacks: slow:1
