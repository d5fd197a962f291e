version: 1
title: What if the new version runs, but answers nobody?
description: |
  The new version listens on the wrong port. Its process does not exit, so only a health check can
  detect the problem. Without one, the update completes, and `docker service ls` shows 3/3 while every
  request fails.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

images:
  api:1: {port: 80, health: {passes_after: 2s}}
  api:2: {port: 3000, health: {never_passes: true}}

traffic:
  - {name: people, to: 8080, rate: 10, from: 10s, until: 60s}

steps:
  - at: 1s
    run: >-
      docker service create --detach --name api --replicas 3 --publish 8080:80 --health-interval 2s
      --update-failure-action rollback --update-order start-first api:1
  - at: 15s
    run: docker service update --detach --image api:2 api

variants:
  - name: no health check
    set: [api.health-check=off]
    expect: [{at: end, traffic: people, failed: {at_least: 300}}]
  - name: health check
    expect: [{at: end, traffic: people, failed: 0}]
