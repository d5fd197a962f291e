version: 1
title: Parallelism and delay
description: |
  Three services with twelve replicas each are updated: one task at a time, four at a time with a
  delay of ten seconds, and all at once (`--update-parallelism 0`). The parallelism is the number of
  replicas that can be unavailable at once. Together with the delay, it determines how long the update
  takes. The delay applies after each task, not after each batch. With a parallelism of four, four
  loops each replace a task, wait, and take the next task.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 4

steps:
  - at: 1s
    run: docker service create --detach --name careful --replicas 12 app:1
  - at: 1s
    run: docker service create --detach --name brisk --replicas 12 --update-parallelism 4 --update-delay 10s app:1
  - at: 1s
    run: docker service create --detach --name reckless --replicas 12 --update-parallelism 0 app:1
  - at: 10s
    run: docker service update --detach --image app:2 careful
  - at: 10s
    run: docker service update --detach --image app:2 brisk
  - at: 10s
    run: docker service update --detach --image app:2 reckless
    note: All tasks of `reckless` are stopped at the same time, so that service is briefly down.
  - at: 11600ms
    run: docker service ls
  - at: 20s
    run: docker service ls
  - at: 60s
    run: docker service ls

expect:
  - {at: 11600ms, service: reckless, running: 0}
  - always: {from: 5s}
    service: careful
    running: {at_least: 11}
  - always: {from: 5s}
    service: brisk
    running: {at_least: 8}
  - {at: 20s, service: reckless, running: 12}
  - {at: 20s, output_of: "docker service inspect --format '{{.UpdateStatus.State}}' brisk", contains: updating}
  - {at: 60s, output_of: "docker service inspect --format '{{.UpdateStatus.State}}' brisk", contains: completed}
  - {at: 60s, output_of: "docker service inspect --format '{{.UpdateStatus.State}}' careful", contains: completed}
  - {at: end, service: careful, running: 12}
  - {at: end, service: brisk, running: 12}
