# Needs a drain, and the scheduler to serve `report` before `db`.
title: Two services want the room for one
cluster:
  managers: [{name: m, availability: drain}]
  workers: [{name: w1, memory: 8GiB}, {name: w2, memory: 4GiB, availability: pause}]
operations: {only: [maintain w1]}
steps:
- {at: 1s, run: docker service create -d --name db --reserve-memory 3g nginx}
- {at: 2s, run: docker service create -d --name report --reserve-memory 3g nginx}
- {at: 5s, run: docker node update --availability active w2}
expect:
- {always: {from: 10s}, service: db, serving: {at_least: 1}, tolerate: 10s}
