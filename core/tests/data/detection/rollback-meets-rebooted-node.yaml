# A node that reboots fails the update. The rollback may use that node, whose overlay network can take 30 s more.
images: {"web:1": {warm_up: 8s}}
expect:
- {always: {from: 1m}, service: web, serving: {at_least: 2}, tolerate: 36s}
until: 10m
cluster:
  managers: [{name: m, count: 3, availability: drain}]
  workers:
  - {name: w, count: 3, engine_labels: {pool: app}}
steps:
- {at: 1s, run: "docker network create -d overlay shop"}
- {at: 2s, run: "docker service create -d --name web --replicas 2 --network shop --health-cmd true --health-interval 5s --update-order start-first --update-delay 30s --update-monitor 20s --update-failure-action rollback --constraint engine.labels.pool==app web:1"}
