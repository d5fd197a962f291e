version: 1
title: Reservations that do not fit
description: |
  The scheduler places tasks by their reservations and ignores what containers actually use. Three
  nodes with 4 GiB each have room for three reservations of 3 GiB, which leaves 1 GiB unreserved on
  each node. The fourth replica stays pending until another reservation is released or reduced. The
  scheduler ignores limits.

cluster:
  managers: [{name: manager1, availability: drain}]
  nodes:
    - {name: worker1, role: worker, memory: 4GiB, cpus: 2}
    - {name: worker2, role: worker, memory: 4GiB, cpus: 2}
    - {name: worker3, role: worker, memory: 4GiB, cpus: 2}

steps:
  - at: 1s
    run: docker service create --detach --name cache --replicas 4 --reserve-memory 3GiB redis
  - at: 10s
    run: docker service ps --no-trunc cache
    note: The fourth replica is pending, although each node has 1 GiB unreserved.
  - at: 12s
    run: docker service create --detach --name small --replicas 3 --reserve-memory 512MiB --limit-memory 64GiB nginx
    note: Reservations of 512 MiB fit in the remaining memory. The limit of 64 GiB does not affect scheduling.
  - at: 20s
    run: docker service scale --detach cache=3
    note: Scaling down removes the pending replica first.
  - at: 30s
    run: docker service ls

expect:
  - {at: 9s, service: cache, running: 3}
  - {at: 9s, service: cache, pending: 1}
  - at: 9s
    output_of: docker service ps --no-trunc cache
    contains: no suitable node (insufficient resources on 3 nodes; 1 node not available for new tasks)
  - {at: 18s, service: small, running: 3}
  - {at: end, service: cache, running: 3}
  - {at: end, service: cache, pending: 0}
