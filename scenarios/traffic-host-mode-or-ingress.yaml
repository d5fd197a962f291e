version: 1
title: A node dies under load, with host ports and with the routing mesh
description: |
  Two global services run behind an external load balancer that checks each node every two seconds.
  `direct` publishes its port in host mode. When a node fails, requests to it are lost until the load
  balancer's next check. `meshed` uses the routing mesh and loses more requests, because the other
  nodes keep forwarding connections to the failed node until they detect the failure, about five
  seconds later.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

images:
  shop:1: {service_time: 20ms}

traffic:
  - {name: of-host-mode, to: 8081, nodes: [worker1, worker2, worker3], rate: 60, from: 10s, until: 60s, timeout: 2s, check_every: 2s}
  - {name: of-mesh, to: 8082, nodes: [worker1, worker2, worker3], rate: 60, from: 10s, until: 60s, timeout: 2s, check_every: 2s}

steps:
  - at: 1s
    run: >-
      docker service create --detach --name direct --mode global
      --publish mode=host,target=80,published=8081 shop:1
  - at: 1s
    run: docker service create --detach --name meshed --mode global --publish 8082:80 shop:1
  - at: 30500ms
    crash: worker3

expect:
  - {at: 30s, traffic: of-host-mode, failed: 0}
  - {at: 30s, traffic: of-mesh, failed: 0}
  - at: end
    traffic: of-host-mode
    timed_out: {at_least: 10, at_most: 60}
    why: Requests time out only until the load balancer's next check.
  - at: end
    traffic: of-mesh
    timed_out: {at_least: 60}
    why: The other nodes keep forwarding connections to worker3 for about five seconds.
