version: 1
title: Taking a node out of the swarm, and letting another in
description: |
  `docker node rm` refuses to remove a node that is not down, even a drained one. To remove a node,
  drain it, run `docker swarm leave` on it, wait until the manager marks it as down, and then remove
  it. A machine needs a join token to join the swarm, and rotating the token invalidates the old one.
  A machine that joins again becomes a new node with a new ID.

cluster:
  managers: [{name: swarm-manager}]
  workers:
    - {name: swarm-worker, count: 2}
    - {name: spare, joined: false}

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 4 --constraint node.role==worker nginx
  - at: 10s
    run: docker node update --availability drain swarm-worker2
    note: The tasks on swarm-worker2 are rescheduled to swarm-worker1.
  - at: 20s
    run: docker node rm swarm-worker2
    fails: true
    note: Without --force, a node that is still Ready cannot be removed, even if it is drained.
  - at: 21s
    on: swarm-worker2
    run: docker swarm leave
    note: The node does not notify the manager that it is leaving.
  - at: 22s
    run: docker node ls
    note: The manager lists swarm-worker2 as Ready until its heartbeat timeout expires.
  - at: 40s
    run: docker node ls
  - at: 41s
    run: docker node rm swarm-worker2
    note: swarm-worker2 is now down and can be removed.
  - at: 45s
    run: docker swarm join-token --rotate --quiet worker
  - at: 46s
    on: spare
    run: docker swarm join --token {token:worker:initial} 192.168.56.11:2377
    fails: true
    note: The old token is no longer valid. The join fails after retrying for ten seconds.
  - at: 60s
    on: spare
    run: docker swarm join --token {token:worker} 192.168.56.11:2377
  - at: 61s
    on: swarm-worker2
    run: docker swarm join --token {token:worker} 192.168.56.11:2377
    note: The same machine joins as a new node, so it is no longer drained.
  - at: 62s
    run: docker node ls
  - at: 63s
    run: docker service scale --detach web=9

expect:
  - at: 20s
    output_of: docker node rm swarm-worker2
    contains: is not down and can't be removed
    why: Many tutorials remove a node right after draining it, which fails.
  - {at: 20s, node: swarm-worker2, tasks: 0}
  - at: 30s
    node: swarm-worker2
    state: ready
    why: A node does not notify the manager when it leaves.
  - {at: 40s, node: swarm-worker2, state: down}
  - {at: 59s, on: spare, output_of: "docker info --format '{{.Swarm.LocalNodeState}}'", equals: inactive}
  - at: 62s
    node: swarm-worker2
    availability: active
    why: The machine joined as a new node, which is active by default.
  - {at: end, service: web, running: 9}
  - at: end
    node: swarm-worker1
    tasks: 4
    why: Swarm does not move running tasks to nodes that join later.
  - always: {from: 5s}
    service: web
    running: {at_least: 2}
