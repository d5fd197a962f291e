version: 1
title: The health check that was forgotten
description: |
  This is the broken version from `health-check-saves`, deployed without a health check. Its processes
  keep running, so its tasks are RUNNING, the update completes and `docker service ls` shows 3/3,
  although the version answers no requests. Failure actions, the monitor period and start-first do not
  help, because no task fails.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

images:
  api:2:
    output:
      - {line: 'connection to database refused', after: 1s, every: 5s}

steps:
  - at: 1s
    run: >-
      docker service create --detach --name api --replicas 3
      --update-failure-action rollback --update-order start-first api:1
  - at: 20s
    run: docker service update --image api:2 api
    note: The update converges without an error.
  - at: 50s
    run: docker service ls
    note: The service shows 3/3, although this version answers no requests.

expect:
  - at: 50s
    output_of: docker service ls
    contains: 3/3
  - at: 50s
    output_of: docker service inspect --format '{{.UpdateStatus.State}}' api
    contains: completed
    why: Without a health check, an update cannot detect a task that runs but is broken.
  - at: 50s
    output_of: docker service ps --filter desired-state=running --format '{{.Image}}' api
    lacks: api:1
