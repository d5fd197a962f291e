version: 1
title: A node goes away
description: What becomes of the tasks of a node that loses power?
seed: 7
ties: seeded
choices: [{choice: loss-noticed, is: latest}]
cluster: {managers: 1, workers: 2}
images:
  web:1: {start: 2s}
well_known_images: true
timing:
  network_latency: 1ms
environment: {TAG: "1"}
files:
  shop.yml: |
    services:
      web: {image: "web:${TAG}", deploy: {replicas: 2}}
      db: {image: redis}
calls: {shop_web: [db]}
workloads: {web: keeps-nothing, db: [keeps-data, never-twice]}
steps:
- {at: 1s, run: docker stack deploy -c shop.yml shop}
- {at: 30s, crash: worker1}
traffic:
- {on: manager1, to: shop_web, rate: 5, from: 20s}
lesson: {task: Bring the lost replica back., solution: recover worker1}
expect:
- {at: end, service: shop_web, serving: 2}
overrides: [shop_web.update-order=start-first]
question: Does shop_web get its replica back?
measure: [requests, "tasks:shop_web"]
outdated_texts: true
variants: [{name: as it is}, {name: three workers, set: [workers=3]}]
hide_outcomes: true
operations: {except: [join]}
until: 2m
