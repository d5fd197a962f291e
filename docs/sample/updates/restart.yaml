title: A container is killed twice
cluster: {managers: 1, workers: 2}
steps:
  - run: docker service create --detach --name web nginx
  - {at: 10s, kill: web.1}
  - {at: 60s, kill: web.1}
