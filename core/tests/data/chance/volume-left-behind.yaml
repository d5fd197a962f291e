version: 1
title: A database with a local volume and no constraint
cluster:
  managers: [{name: manager, availability: drain}]
  workers: [{name: w, count: 2}]
steps:
- {at: 1s, run: "docker service create -d --name db --mount src=store,dst=/data redis"}
- {at: 10s, on: w1, run: "docker exec $(docker ps -qf name=db) sh -c 'echo order-1 > /data/orders'"}
expect:
- {always: {from: 10s}, service: db, serving: {at_least: 1}, tolerate: 1m}
until: 10m
