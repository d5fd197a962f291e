# A drain moves the task to the one node without its folder, which stays the emptiest until the restarts are used up.
expect:
- {at: end, service: files, serving: 1}
until: 10m
cluster:
  managers: [{name: m, count: 3, availability: drain}]
  workers:
  - {name: w, count: 4, paths: [/srv/files], engine_labels: {pool: app}}
  - {name: x, engine_labels: {pool: app}, availability: pause}
steps:
- {at: 1s, run: "docker service create -d --name files --restart-max-attempts 3 --mount type=bind,src=/srv/files,dst=/f --constraint engine.labels.pool==app files:1"}
- {at: 3s, run: "docker node update --availability active x"}
