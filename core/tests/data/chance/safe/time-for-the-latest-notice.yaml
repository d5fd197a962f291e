title: A single replica has 25 seconds to come back
cluster:
  managers: [{name: m, availability: drain}]
  workers: [{name: w, count: 2}]
steps:
- {at: 1s, run: docker service create -d --name db nginx}
expect:
- {always: {from: 10s}, service: db, serving: {at_least: 1}, tolerate: 25s}
