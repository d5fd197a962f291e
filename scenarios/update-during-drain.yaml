version: 1
title: A drain in the middle of an update
description: |
  A node is drained during a rolling update. The restart supervisor reschedules the node's tasks at
  once, using the service's new spec. Replicas that the update had not reached yet therefore get the
  new image early, regardless of the update parallelism. The update later finds them up to date and
  moves on.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 6 --update-delay 5s app:1
  - at: 10s
    run: docker service update --detach --image app:2 web
    note: The update replaces one task at a time, with a delay of five seconds.
  - at: 13s
    run: docker node update --availability drain worker3
    note: The drain replaces two more tasks at once, although the update parallelism is 1.
  - at: 14s
    run: docker service ls
  - at: 60s
    run: docker service ps web

expect:
  - {at: 9s, service: web, running: 6}
  - {at: 9s, node: worker3, tasks: 2}
  - at: 60s
    output_of: docker service inspect --format '{{.UpdateStatus.State}}' web
    contains: completed
  - at: 60s
    output_of: docker service ps --filter desired-state=running --format '{{.Image}}' web
    lacks: app:1
  - {at: 60s, service: web, running: 6}
  - {at: 60s, node: worker3, tasks: 0}
  - always: {from: 5s}
    service: web
    running: {at_least: 3}
