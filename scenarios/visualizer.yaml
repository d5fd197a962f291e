version: 1
title: A page that shows who runs where
description: |
  The visualizer is an ordinary service. It reads the swarm's state through the Docker socket that is
  mounted into its container, so it has to run on a manager. Its port is published on every node, and
  its page shows the current nodes and their tasks.

cluster:
  managers:
    - {name: swarm-manager, address: 192.168.56.10}
  workers:
    - {name: swarm-worker1, address: 192.168.56.11}
    - {name: swarm-worker2, address: 192.168.56.12}

steps:
  - at: 1s
    run: |
      docker service create \
        --name=viz_swarm \
        --publish=7070:8080 \
        --constraint=node.role==manager \
        --mount=type=bind,src=/var/run/docker.sock,dst=/var/run/docker.sock \
        dockersamples/visualizer
  - at: 15s
    run: curl 192.168.56.10:7070
    note: The visualizer is the only task so far.
  - at: 16s
    run: docker service create --detach --name web --replicas 3 nginx
  - at: 25s
    run: curl 192.168.56.10:7070
  - at: 26s
    run: docker node update --availability drain swarm-worker2
  - at: 40s
    on: swarm-worker1
    run: curl 192.168.56.12:7070
    note: The drained node runs no tasks, but the routing mesh still serves the published port on it.

expect:
  - {at: 10s, service: viz_swarm, node: swarm-manager, running: 1}
  - {at: 15s, output_of: 'curl 192.168.56.10:7070', contains: viz_swarm.1}
  - {at: 15s, output_of: 'curl 192.168.56.10:7070', lacks: web.1}
  - {at: 25s, output_of: 'curl 192.168.56.10:7070', contains: web.3}
  - {at: end, node: swarm-worker2, tasks: 0}
