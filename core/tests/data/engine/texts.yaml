version: 1
title: Errors of the client and of managers
cluster: {managers: 1, workers: 1}
files:
  r.yml: |
    services:
      a: {image: nginx, restart: "on-failure:"}
steps:
- {at: 1s, run: docker network create -d overlay net1}
- {at: 1s, run: docker service create -d --name n --network net1 nginx}
- {at: 1s, run: docker network create -d overlay Big}
expect:
- {at: 5s, output_of: docker service update -d --network-add net1 n, contains: service is already attached to network net1}
- {at: 5s, output_of: docker service create -d --restart-delay -5s nginx, contains: 'TaskSpec: restart-delay cannot be negative'}
- {at: 5s, output_of: docker service create -d --update-delay -5s nginx, contains: 'TaskSpec: update-delay cannot be negative'}
- {at: 5s, output_of: docker service create -d --health-cmd true --health-retries -1 nginx, contains: 'ContainerSpec: Retries in HealthConfig cannot be negative'}
- {at: 5s, output_of: docker network create -d overlay big, contains: 'code = Unknown desc = name conflicts with an existing object'}
- {at: 5s, output_of: docker service create -d --endpoint-mode VIP nginx, exit_code: 0}
- {at: 5s, output_of: docker stack deploy --detach=true -c r.yml r, exit_code: 0}
until: 5s
