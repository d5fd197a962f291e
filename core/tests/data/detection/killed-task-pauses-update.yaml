# A new task that exits within the monitor time pauses the update, and two versions stay.
expect:
- {at: end, service: api, update: completed}
until: 10m
cluster:
  managers: [{name: m, count: 3, availability: drain}]
  workers:
  - {name: w, count: 3, engine_labels: {pool: app}}
steps:
- {at: 1s, run: "docker service create -d --name api --replicas 3 --update-delay 10s --constraint engine.labels.pool==app api:1"}
- {at: 3s, run: "docker service update -d --force api"}
