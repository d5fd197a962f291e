version: 1
title: Another root certificate
description: |
  Every node authenticates with a certificate signed by the swarm's root CA.
  `docker swarm ca --rotate` creates a new root CA and issues a new certificate to each node. When
  every node has one, the old root CA is dropped. The join tokens change too, because they contain a
  digest of the root certificate. Tasks are not affected.

  A node that is down cannot get a new certificate. The rotation does not finish until that node comes
  back or is removed.

cluster:
  managers: 1
  workers: 3

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 3 nginx
  - at: 10s
    run: docker swarm join-token --quiet worker
  - at: 12s
    run: docker swarm ca --rotate
  - at: 30s
    run: docker swarm join-token --quiet worker
    note: The rotation changed the join token, and the old token is no longer valid.
  - at: 40s
    crash: worker3
  - at: 60s
    run: docker swarm ca --rotate --detach
  - at: 80s
    run: docker info --format '{{.Swarm.Nodes}} nodes'
  - at: 90s
    run: docker node rm worker3
    note: The other nodes already have new certificates, so removing worker3 lets the rotation finish.
  - at: 100s
    run: docker swarm join-token --quiet worker

expect:
  - at: 85s
    service: web
    running: {at_least: 3}
    why: Rotating certificates does not affect running tasks.
