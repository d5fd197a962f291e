version: 1
title: One address, or the addresses of all tasks
description: |
  Clients in containers call two services over an overlay network. `virtual` has a virtual IP, and
  each node balances connections to that IP across the tasks. `rotating` uses DNS round robin, so its
  name resolves to the IPs of its tasks. A client that caches the DNS answer for 30 seconds sends
  every request to the same task, even after an update has stopped that task. A client that resolves
  the name for every request has no failures.

cluster:
  managers: [{name: manager1}]
  workers: 2

images:
  api:1: {service_time: 10ms}
  api:2: {service_time: 10ms}

traffic:
  - {name: by-address, to: virtual, on: manager1, rate: 50, from: 10s, until: 70s, timeout: 1s}
  - {name: by-names, to: rotating, on: manager1, rate: 50, from: 10s, until: 70s, timeout: 1s}
  - {name: by-old-names, to: rotating, on: manager1, rate: 50, from: 10s, until: 70s, timeout: 1s, remembers_name: 30s}

steps:
  - at: 0s
    run: docker network create --driver overlay back
  - at: 1s
    run: >-
      docker service create --detach --name virtual --network back --replicas 2
      --constraint node.role==worker api:1
  - at: 1s
    run: >-
      docker service create --detach --name rotating --network back --replicas 2
      --endpoint-mode dnsrr --constraint node.role==worker api:1
  - at: 20s
    run: docker service update --detach --image api:2 virtual
  - at: 20s
    run: docker service update --detach --image api:2 rotating

expect:
  - {at: end, traffic: by-address, failed: 0}
  - {at: end, traffic: by-names, failed: 0}
  - at: end
    traffic: by-old-names
    failed: {at_least: 100}
    why: The client has cached the IP of a container that no longer exists.
