version: 1
title: A manager loses its disk
description: |
  A manager's disk fails and is replaced. The machine boots with an empty disk and belongs to no
  swarm. The other managers still list it as an unreachable Raft member, and it still counts towards
  the size of the quorum. The machine has to join again as a new node. Until the old node is demoted
  and removed, the swarm has four managers, and one of them is permanently down.

cluster:
  managers: 3
  workers: 1

steps:
  - at: 10s
    wipe: manager2
  - at: 11s
    on: manager2
    run: docker node ls
    fails: true
  - at: 40s
    run: docker node ls
    note: The old manager2 node is down and will never come back.
  - at: 41s
    on: manager2
    run: docker swarm join --token {token:manager} manager1:2377
  - at: 50s
    run: docker node ls
    note: Two nodes are now called manager2, so commands have to refer to the old one by its ID.
  - at: 51s
    run: docker node rm manager2
    fails: true
  - at: 52s
    run: docker node demote d1uvaqcc8ist5g5ur8ur1bh60
  - at: 60s
    run: docker node rm d1uvaqcc8ist5g5ur8ur1bh60
  - at: 61s
    run: docker node ls

expect:
  - at: 30s
    node: manager1
    state: ready
    why: Two of the three managers are up, which is a quorum.
  - at: end
    node: manager2
    state: ready
