title: A new version that exits
cluster: {managers: 1, workers: 2}
images:
  shop:2: {exits: {after: 3s, code: 1}}
steps:
  - run: docker service create --detach --name web --replicas 3 --update-delay 10s shop:1
  - {at: 10s, run: docker service update --detach --image shop:2 web}
until: 2m
