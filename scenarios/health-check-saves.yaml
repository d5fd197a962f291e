version: 1
title: The health check that saves the day
description: |
  The new version is configured with the wrong database. It starts and keeps running, but answers no
  requests. Its process does not exit, so only a health check can detect the problem. With a health
  check, a task is not RUNNING until it is healthy. The new task fails as unhealthy, and the update is
  rolled back automatically.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

images:
  api:1:
    health: {passes_after: 2s}
  api:2:
    health: {never_passes: true}
    ignores_sigterm: true

steps:
  - at: 1s
    run: >-
      docker service create --detach --name api --replicas 3 --health-cmd "curl -f localhost/health"
      --health-interval 2s --health-retries 3 --stop-grace-period 2s
      --update-failure-action rollback --update-order start-first api:1
  - at: 20s
    run: docker service update --image api:2 api
  - at: 60s
    run: docker service ps --no-trunc api

until: 70s

expect:
  - {at: 19s, service: api, running: 3}
  - always: {from: 10s}
    service: api
    running: {at_least: 3}
    why: With start-first the old task stays until the new one is healthy.
  - at: 60s
    output_of: docker service ps --no-trunc api
    contains: unhealthy container
  - at: 60s
    output_of: docker service inspect --format '{{.UpdateStatus.State}}' api
    contains: rollback_completed
  - at: 60s
    output_of: docker service ps --filter desired-state=running --format '{{.Image}}' api
    lacks: api:2
