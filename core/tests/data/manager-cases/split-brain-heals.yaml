version: 1
title: A cut-off majority goes on, and dissolves when it meets the forced cluster
cluster: {managers: 3, workers: 2}
steps:
- {at: 1s, run: docker service create -d --name web --replicas 3 nginx}
- {at: 10s, partition: "manager3, worker2"}
- {at: 30s, on: manager3, run: docker swarm init --force-new-cluster}
- {at: 90s, run: docker service create -d --name old -p 80:80 nginx}
- {on: manager3, run: docker service create -q --name new -p 81:80 nginx}
- {at: 150s, heal: network}
expect:
- {at: 140s, output_of: "docker service ls --format '{{.Name}}'", equals: "old\nweb"}
- {at: 140s, on: manager3, output_of: "docker service ls --format '{{.Name}}'", equals: "new\nweb"}
- {at: 140s, output_of: "docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'", contains: worker2 Down}
- {at: 140s, on: manager3, output_of: "docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'", contains: worker2 Ready}
- {at: 140s, service: old, serving: 1}
- {at: 300s, output_of: "docker service ls --format '{{.Name}}'", equals: "new\nweb"}
- {at: 300s, output_of: "docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'", contains: manager2 Ready Reachable, lacks: Down}
- {at: 300s, service: new, serving: 1}
- {at: 300s, service: web, serving: 3}
