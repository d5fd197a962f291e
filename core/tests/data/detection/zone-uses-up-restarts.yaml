# The nodes of a dead zone are marked down one by one. A task that hops among them uses up its restarts.
expect:
- {at: end, service: db, serving: 1}
until: 10m
cluster:
  managers: [{name: m, count: 3, availability: drain}]
  workers:
  - {name: a, count: 3, engine_labels: {pool: app}, labels: {zone: a}}
  - {name: b, count: 3, engine_labels: {pool: app}, labels: {zone: b}}
steps:
- {at: 1s, run: "docker service create -d --name db --restart-max-attempts 2 --restart-delay 3s --constraint engine.labels.pool==app db:1"}
