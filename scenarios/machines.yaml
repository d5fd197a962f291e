version: 1
title: Three machines, no swarm
description: |
  Docker runs on three machines, and none has joined a swarm. Most tutorials begin here:
  `docker swarm init` creates a swarm, and `ssh node2` logs in to the next machine.

cluster:
  nodes:
    - {name: node1, role: manager, joined: false}
    - {name: node2, joined: false}
    - {name: node3, joined: false}

well_known_images: true

expect:
  - {at: 0s, node: node1, role: none}
