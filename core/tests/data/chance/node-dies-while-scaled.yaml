# Needs a failure during or after scaling, which has used the room for a replacement.
title: Scaling one service takes the room that another needs in an outage
cluster:
  managers: [{name: m, availability: drain}]
  workers: [{name: w, count: 3, memory: 4GiB}]
operations: {only: [scale batch]}
steps:
- {at: 1s, run: docker service create -d --name api --reserve-memory 3g nginx}
- {at: 2s, run: docker service create -d --name batch --reserve-memory 3g nginx}
expect:
- {always: {from: 10s}, service: api, serving: {at_least: 1}, tolerate: 30s}
