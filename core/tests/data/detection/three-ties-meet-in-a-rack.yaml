# Nothing spreads the three replicas. One deployment in twenty has all in rack r1.
expect:
- {always: {from: 1m}, service: auth, serving: {at_least: 1}}
until: 10m
cluster:
  managers: [{name: m, count: 3, availability: drain}]
  workers:
  - {name: z, count: 4, labels: {rack: r1}, engine_labels: {pool: app}}
  - {name: b, count: 2, labels: {rack: r2}, engine_labels: {pool: app}}
  - {name: c, count: 2, labels: {rack: r3}, engine_labels: {pool: app}}
  - {name: d, labels: {rack: r4}, engine_labels: {pool: app}}
steps:
- {at: 1s, run: "docker service create -d --name auth --replicas 3 --constraint engine.labels.pool==app auth:1"}
