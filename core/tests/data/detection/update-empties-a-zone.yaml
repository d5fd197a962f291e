# An update takes two slots at once, in any order: both may be in one zone.
images: {"web:1": {health: {passes_after: 10s}}}
operations: {only: [update, scale, rollback]}
expect:
- {always: {from: 1m}, service: web, per: zone, distinct: {at_least: 3}, tolerate: 5s}
until: 10m
cluster:
  managers: [{name: m, count: 3, availability: drain}]
  workers:
  - {name: a, count: 2, engine_labels: {pool: app}, labels: {zone: a}}
  - {name: b, count: 2, engine_labels: {pool: app}, labels: {zone: b}}
  - {name: c, count: 2, engine_labels: {pool: app}, labels: {zone: c}}
steps:
- {at: 1s, run: "docker service create -d --name web --replicas 6 --update-parallelism 2 --placement-pref spread=node.labels.zone --constraint engine.labels.pool==app web:1"}
