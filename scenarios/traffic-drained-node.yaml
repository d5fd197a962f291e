version: 1
title: A drained node still answers
description: |
  Clients send requests to a published port on all three nodes in turn, as an external load balancer
  does. Draining a node reschedules its task, but the node still accepts connections and forwards them
  to tasks on other nodes. No request fails, because a task leaves the routing mesh two seconds before
  its container receives SIGTERM.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 2

images:
  shop:1: {service_time: 20ms}

traffic:
  - {name: people, to: 8080, rate: 50, from: 10s, until: 60s}

steps:
  - at: 1s
    run: docker service create --detach --name shop --replicas 2 --publish 8080:80 shop:1
  - at: 30s
    run: docker node update --availability drain worker2
    note: The task on worker2 is rescheduled, but the published port stays open on worker2.

expect:
  - {at: 29s, service: shop, node: worker2, running: 1}
  - {at: end, service: shop, node: worker2, running: 0}
  - {at: end, traffic: people, sent: 2500, failed: 0, p99: 40ms}
  - at: end
    traffic: people
    node: worker1
    ok: {at_least: 1800}
    why: worker1 answers half of the requests before the drain and all of them afterwards.
