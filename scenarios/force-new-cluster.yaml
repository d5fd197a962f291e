version: 1
title: A swarm without majority begins anew
description: |
  Two of three managers are down and will not be back soon, so no leader can be elected. The third
  manager still has the whole Raft store. `docker swarm init --force-new-cluster` makes it the only
  manager of the same swarm. Services, secrets and join tokens are kept. The command restarts only
  that manager and its containers. Tasks on a worker keep running if the worker finds the manager in
  time. Here worker1 is too late, and its tasks are rescheduled.

  The old managers stay in the node list, but are no longer Raft members. An old manager that comes
  back learns this from the first manager it contacts, and rejoins automatically half a minute later.
  If its node was removed from the list, it has to leave the swarm and join again with a token.

cluster:
  managers: 3
  workers: 2

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 4 --constraint node.role==worker nginx
  - at: 1s
    run: docker service create --detach --name proxy --constraint node.hostname==manager3 haproxy
  - at: 30s
    crash: manager1
  - at: 30s
    crash: manager2
  - at: 90s
    on: manager3
    run: docker service scale web=6
    fails: true
    note: Without a quorum, the service cannot be changed.
  - at: 100s
    on: worker1
    run: docker swarm init --force-new-cluster
    fails: true
    note: The command fails on a worker, because only managers have the Raft store.
  - at: 101s
    on: manager3
    run: docker swarm init --force-new-cluster
    note: >-
      manager3 waits 8 s for its connections to the failed managers before it restarts. The workers then
      have to find manager3, and may try the failed managers first.
  - at: 110s
    on: manager3
    run: docker node ls
    note: All five nodes are still listed, but manager1 and manager2 are no longer managers.
  - at: 111s
    on: manager3
    run: docker service scale --detach web=6
  - at: 140s
    on: manager3
    run: docker node rm manager1
    note: manager1 is no longer a Raft member, so it can be removed without being demoted.
  - at: 150s
    recover: manager2
    note: manager2 boots with its old list of Raft members. It learns of the new cluster and rejoins.
  - at: 240s
    on: manager3
    run: docker node ls
  - at: 250s
    recover: manager1
    note: manager1 was removed from the node list, so it has to join as a new node.
  - at: 280s
    on: manager1
    run: docker swarm leave --force
  - at: 281s
    on: manager1
    run: docker swarm join --token {token:manager} manager3:2377
  - at: 300s
    on: manager3
    run: docker node ls

expect:
  - at: 100s
    service: web
    running: 4
    why: Running tasks keep running without a quorum.
  - at: 128s
    service: web
    running: 6
    why: manager3 is the only manager now, so it has a quorum by itself.
  - at: 130s
    service: proxy
    running: 1
    why: The proxy container stopped when manager3 restarted, and its task was replaced.
  - at: 109s
    node: manager2
    state: unknown
  - at: 149s
    node: manager2
    state: down
  - at: end
    node: manager2
    state: ready
