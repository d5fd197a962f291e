version: 1
title: A program that does not listen
description: |
  To stop a container, Docker sends SIGTERM, waits for the stop grace period, and then sends SIGKILL.
  A program that handles SIGTERM exits at once. A program that ignores it, usually because a shell
  script wraps it, runs for the whole grace period, ten seconds by default. During a drain, the
  replacement task waits that long to start.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 2

images:
  deaf:
    ignores_sigterm: true

steps:
  - at: 1s
    run: docker service create --detach --name polite --replicas 2 nginx
  - at: 1s
    run: docker service create --detach --name rude --replicas 2 deaf
  - at: 1s
    run: docker service create --detach --name hurried --replicas 2 --stop-grace-period 2s deaf
  - at: 10s
    run: docker node update --availability drain worker2
  - at: 16s
    run: docker node ps worker2
  - at: 30s
    run: docker node ps worker2

expect:
  - {at: 14s, service: polite, node: worker1, running: 2}
  - {at: 16s, service: hurried, node: worker1, running: 2}
  - at: 16s
    service: rude
    node: worker1
    running: 1
    why: The replacement waits until the old task has stopped.
  - {at: 28s, service: rude, node: worker1, running: 2}
