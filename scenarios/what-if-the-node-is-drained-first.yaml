version: 1
title: What if the node is drained before it is switched off?
description: |
  A drain takes the tasks out of the routing mesh before they stop. A node that loses power without a
  drain stays in the mesh until the other nodes detect the failure, and requests sent to it fail.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

traffic:
  - {name: people, to: 8080, nodes: [manager1], rate: 20, from: 5s, until: 60s}

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 3 --publish 8080:80 nginx
  - {at: 20s, crash: worker3}

variants:
  - name: switched off
    expect: [{at: end, traffic: people, failed: {at_least: 10}}]
  - name: drained first
    set: [drain=worker3@10s]
    expect: [{at: end, traffic: people, failed: 0}]
