title: A rollback after scaling
cluster: {managers: 1, workers: 2}
steps:
  - run: docker service create --detach --name web --replicas 3 shop:1
  - {at: 10s, run: docker service update --detach --image shop:2 web}
  - {at: 30s, run: docker service scale --detach web=4}
  - {at: 40s, run: docker service rollback --detach web}
  - {at: 60s, run: docker service ls}
