version: 1
title: An image that was built on the manager and never pushed
# moby/moby 31169, 25619, 34351
cluster: {managers: 1, workers: 2}
images:
  app:latest: {missing: true, preloaded_on: [manager1]}
steps:
- {at: 1s, run: docker service create -d --name app --replicas 3 app}
expect:
- {at: 60s, service: app, node: manager1, running: {at_least: 1}}
- {at: 60s, output_of: docker service ps --no-trunc app, contains: "No such image: app:latest"}
until: 2m
