title: A rolling update
cluster: {managers: 1, workers: 2}
steps:
  - run: docker service create --detach --name web --replicas 3 --publish 80:80 shop:1
  - {at: 10s, run: docker service update --detach --image shop:2 web}
