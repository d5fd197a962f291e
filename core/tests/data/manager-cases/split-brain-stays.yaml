version: 1
title: Both swarms stay if the majority has removed the forced manager
cluster: {managers: 3, workers: 2}
steps:
- {at: 1s, run: docker service create -d --name web --replicas 3 nginx}
- {at: 10s, partition: "manager3, worker2"}
- {at: 30s, on: manager3, run: docker swarm init --force-new-cluster}
- {at: 90s, run: docker service create -d --name old -p 80:80 nginx}
- {on: manager3, run: docker service create -q --name new -p 81:80 nginx}
- {at: 120s, run: docker node demote manager3}
- {at: 150s, heal: network}
expect:
- {at: 300s, output_of: "docker service ls --format '{{.Name}}'", equals: "old\nweb"}
- {at: 300s, on: manager3, output_of: "docker service ls --format '{{.Name}}'", equals: "new\nweb"}
- {at: 300s, output_of: curl worker2:81, exit_code: 0}
- {at: 300s, output_of: curl worker2:80, exit_code: 7}
