# A node that joins without the label is a zone of its own, and an update gives it a third of the tasks.
operations: {only: [join, update, scale]}
expect:
- {at: end, service: web, per: node, serving: {at_most: 3}}
until: 10m
cluster:
  managers: [{name: m, count: 3, availability: drain}]
  workers:
  - {name: a, count: 3, engine_labels: {pool: app}, labels: {zone: a}}
  - {name: b, count: 3, engine_labels: {pool: app}, labels: {zone: b}}
  - {name: fresh, joined: false, engine_labels: {pool: app}}
steps:
- {at: 1s, run: "docker service create -d --name web --replicas 12 --placement-pref spread=node.labels.zone --constraint engine.labels.pool==app web:1"}
