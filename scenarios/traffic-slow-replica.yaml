version: 1
title: One slow replica
description: |
  Round robin ignores how long a task takes to answer. Each task handles two requests at once. A
  request takes 500 ms on worker3 and 20 ms on the other two workers. The slow task still gets a third
  of the requests and cannot keep up, so its queue grows while the other tasks are mostly idle. Two
  thirds of the requests are fast, and most of the rest time out.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

images:
  shop:1:
    service_time: 20ms
    service_time_on: {worker3: 500ms}
    capacity: 2

traffic:
  - {name: people, to: 8080, rate: 30, arrivals: poisson, from: 10s, until: 70s}

steps:
  - at: 1s
    run: docker service create --detach --name shop --replicas 3 --publish 8080:80 shop:1
  - at: 40s
    run: docker node update --availability drain worker3
    note: The two fast workers can handle all the requests.

expect:
  - {at: 20s, traffic: people, p50: 40ms}
  - at: 40s
    traffic: people
    timed_out: {at_least: 50}
    why: The slow task receives ten requests per second and can handle four.
  - {at: end, service: shop, running: 3}
