version: 1
title: A large node is kept free for the database
cluster:
  managers: [{name: manager, count: 3, availability: drain}]
  workers:
  - {name: a-small, memory: 4GiB}
  - {name: big1, memory: 8GiB}
  - {name: big2, memory: 8GiB}
steps:
- at: 1s
  run: docker service create -d --name db --reserve-memory 6g postgres:17
- at: 5s
  run: docker service create -d --name cache --reserve-memory 3g redis
expect:
- {always: {from: 10s}, task: db.1, error: ""}
until: 10m
