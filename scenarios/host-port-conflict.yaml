version: 1
title: Two ways to publish a port
description: |
  Only one task per node can bind a port that is published in `host` mode, so replicas beyond the
  number of nodes stay pending. A port that is published in the default `ingress` mode belongs to the
  service. Any number of its replicas share the port, and Docker refuses to create a second service
  that publishes it.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 2

steps:
  - at: 1s
    run: docker service create --detach --name edge --replicas 3 --publish published=80,target=80,mode=host nginx
  - at: 10s
    run: docker service ps --no-trunc edge
    note: The third replica waits for a node whose port 80 is free.
  - at: 12s
    run: docker service create --detach --name web --replicas 5 --publish 8080:80 nginx
    note: In ingress mode, five replicas can share one port on two nodes.
  - at: 20s
    run: docker service create --detach --name other --publish 8080:80 httpd
    fails: true
    note: Port 8080 is already published by the service web.
  - at: 25s
    run: docker service ls

expect:
  - {at: 10s, service: edge, running: 2}
  - {at: 10s, service: edge, pending: 1}
  - at: 10s
    output_of: docker service ps --no-trunc edge
    contains: host-mode port already in use on 2 nodes
  - {at: 19s, service: web, running: 5}
  - at: 20s
    output_of: docker service create --detach --name other --publish 8080:80 httpd
    contains: port '8080' is already in use by service 'web'
  - at: end
    output_of: docker service ls
    lacks: httpd
