version: 1
title: A node that was away for too long
description: |
  Node certificates are valid for 90 days and are renewed automatically long before they expire. Here
  they are valid for two hours. worker1 is down for half an hour and reconnects. worker2 is down for a
  day and cannot reconnect, because its certificate has expired and an expired certificate cannot be
  renewed. worker2 has to leave the swarm and join again as a new node.

  A new certificate lifetime takes effect when a leader starts or when the root CA changes.
  `docker swarm ca --rotate --cert-expiry` sets the lifetime and rotates the root CA in one command.

cluster:
  managers: 1
  workers: 2

steps:
  - at: 1s
    run: docker swarm ca --rotate --quiet --cert-expiry 2h
  - at: 7h
    crash: worker1
  - at: 7h
    crash: worker2
  - at: 7h30m
    recover: worker1
  - at: 31h
    recover: worker2
  - at: 31h10m
    run: docker node ls
  - at: 31h11m
    on: worker2
    run: docker info --format '{{.Swarm.LocalNodeState}}'
  - at: 31h12m
    on: worker2
    run: docker swarm leave
  - at: 31h13m
    on: worker2
    run: docker swarm join --token {token:worker} manager1:2377
  - at: 31h14m
    run: docker node ls

expect:
  - at: 8h
    node: worker1
    state: ready
    why: worker1 came back before its certificate expired.
  - at: 31h5m
    node: manager1
    state: ready
    why: Connected nodes renew their certificates in time.
  - at: end
    node: worker2
    state: ready
