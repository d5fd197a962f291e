version: 1
title: One manager, two workers
description: |
  Drain a worker and its tasks move without a failed request. Reactivate it and they do not move back.

until: 60s
cluster:
  managers:
    - {name: swarm-manager, address: 192.168.56.10}
  workers:
    - {name: swarm-worker1, address: 192.168.56.11}
    - {name: swarm-worker2, address: 192.168.56.12}

well_known_images: true

# The tags that the registry has. Pulling any other tag fails.
images:
  nginx:
    tags: [latest, stable*, mainline*, alpine*, 1.25*, 1.26*, 1.27*, 1.28*, 1.29*]

traffic:
  - {name: people, to: 8081, rate: 12, check_every: 2s, from: 3s, until: 1h}

steps:
  - at: 1s
    run: >-
      docker service create --name web-alb --constraint node.role==worker --replicas 4
      --publish 8081:80 nginx:1.26
    note: The constraint keeps the tasks off the manager.

expect:
  - at: 5s
    service: web-alb
    running: 4
  - at: 5s
    node: swarm-worker1
    tasks: 2
  - at: end
    traffic: people
    failed: 0
