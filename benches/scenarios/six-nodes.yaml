version: 1
title: Six nodes, twenty steps
cluster: {managers: 3, workers: 3}
environment: {REPLICAS: 3}
steps:
  - {at: 1s, run: docker network create -d overlay back}
  - {at: 11s, run: docker service create -d --name web --replicas $REPLICAS -p 80:80 --network back web:1}
  - {at: 21s, run: docker service create -d --name api --replicas 2 --network back api:1}
  - {at: 31s, run: docker service create -d --name db --reserve-memory 1GiB --network back db:1}
  - {at: 41s, run: docker node update --label-add disk=ssd worker1}
  - {at: 51s, run: docker service ls}
  - {at: 61s, run: docker service scale -d api=3}
  - {at: 71s, run: docker service update -d --image web:2 web}
  - {at: 81s, run: docker service ps web}
  - {at: 91s, run: docker node update --availability drain worker2}
  - {at: 101s, run: docker node ls}
  - {at: 111s, run: docker node update --availability active worker2}
  - {at: 121s, kill: api.1}
  - {at: 131s, run: docker service update -d --constraint-add node.labels.disk==ssd db}
  - {at: 141s, crash: worker3}
  - {at: 151s, run: docker service ps api}
  - {at: 161s, recover: worker3}
  - {at: 171s, run: docker service scale -d api=2}
  - {at: 181s, run: docker node ls}
  - {at: 191s, run: docker service ls}
expect:
  - {at: end, service: web, serving: {at_least: 2}}
  - {at: end, service: db, serving: 1}
