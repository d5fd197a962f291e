version: 1
title: Two swarms have their own nodes, services and tokens
cluster: {managers: 1, workers: 3}
steps:
- {at: 1s, on: worker1, run: docker swarm leave && docker swarm init}
- {at: 2s, on: worker2, run: "docker swarm leave && docker swarm join --token {token:worker} worker1:2377"}
- {at: 3s, on: worker3, run: docker swarm leave}
- {at: 4s, on: worker3, run: "docker swarm join --token {token:worker:initial} worker1:2377", fails: true}
- {at: 30s, run: docker service create -d --name a nginx}
- {on: worker1, run: docker service create -q --name b --replicas 2 -p 80:80 nginx}
- {at: 60s, crash: worker2}
- {at: 120s, run: docker swarm leave --force}
expect:
- {at: 50s, output_of: "docker service ls --format '{{.Name}}'", equals: a}
- {at: 50s, on: worker1, output_of: "docker service ls --format '{{.Name}}'", equals: b}
- {at: 50s, on: worker1, output_of: "docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'", equals: "worker1 Ready Leader\nworker2 Ready"}
- {at: 50s, output_of: curl worker2, exit_code: 0}
- {at: 50s, on: worker2, output_of: curl manager1, exit_code: 7}
- {at: 100s, on: worker1, output_of: "docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'", contains: worker2 Down}
- {at: 130s, service: b, serving: 2}
