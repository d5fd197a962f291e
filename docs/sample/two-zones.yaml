version: 1
title: Two zones
cluster:
  managers:
    - {name: manager, labels: {zone: north}}
  workers:
    - {name: a, count: 2, labels: {zone: north}}
    - {name: b, labels: {zone: south}, memory: 16GiB}
steps:
  - at: 1s
    run: docker service create --name web --replicas 4
      --placement-pref spread=node.labels.zone --constraint node.role==worker nginx
  - after: 20s
    run: docker node update --availability drain b
    note: The south is gone; everything moves north.
expect:
  - {at: 15s, service: web, node: b, running: 2}
  - {at: end, service: web, running: 4}
