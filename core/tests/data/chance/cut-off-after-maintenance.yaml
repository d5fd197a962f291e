version: 1
title: A task that must not run twice
cluster:
  managers: [{name: boss}]
  workers: [{name: w, count: 2}]
steps:
- {at: 1s, run: docker service create -d --name cron nginx}
expect:
- {always: {from: 10s}, service: cron, serving: {at_most: 1}}
until: 10m
