title: A process that ends without an error
cluster: {managers: 1, workers: 2}
steps:
  - run: docker service create --detach --name once alpine sleep 10
until: 1m
