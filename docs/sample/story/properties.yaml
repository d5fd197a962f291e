title: Fifteen properties
cluster:
  managers: [{name: manager, availability: drain}]
  workers: [{name: a1, labels: {zone: a}}, {name: b1, labels: {zone: b}}, {name: c1, labels: {zone: c}}]
steps:
  - run: docker service create -d --name web --replicas 3 --reserve-memory 2g --label tier=app nginx
  - run: docker service create -d --name db --constraint node.labels.zone==a --label tier=app redis
  - run: docker service create -d --name standby --constraint node.labels.zone==b redis
  - run: for name in cache agent; do docker service create -d --name $name --mode global redis; done
  - run: for name in zk1 zk2 zk3; do docker service create -d --name $name zookeeper; done
expect:
  # 1. Two services never share a node.
  - {always: {from: 20s}, service: db, apart_from: standby}
  # 2. A service shares each of its nodes with another.
  - {at: end, service: web, together_with: cache}
  # 3. No node has two replicas.
  - {always: {from: 20s}, service: web, per: node, serving: {at_most: 1}}
  # 4. No zone has two replicas.
  - {always: {from: 20s}, service: web, per: zone, serving: {at_most: 1}}
  # 5. A service is in two zones or more.
  - {always: {from: 20s}, service: web, per: zone, distinct: {at_least: 2}}
  # 6. After a node is back, a service is balanced.
  - {at: end, service: web, max_skew: 1}
  # 7. After a node is back, no worker is idle or overloaded.
  - {at: end, node: node.role=worker, tasks: {at_least: 1, at_most: 8}}
  # 8. Every node keeps headroom.
  - {always: {from: 20s}, node: "*", max_reserved: {cpus: 80%, memory: 80%}}
  # 9. A task never leaves the zone where it first ran.
  - {always: {from: 20s}, service: db, per: zone, stays: true}
  # 10. Two of three services always serve.
  - {always: {from: 20s}, service: [zk1, zk2, zk3], serving: {at_least: 2}}
  # 11. No task of the application runs on a manager.
  - {always: {from: 20s}, service: tier=app, node: node.role=manager, running: {at_most: 0}}
  # 12. A singleton never runs twice, even behind a partition.
  - {always: {from: 20s}, service: db, serving: {at_most: 1}}
  # 13. No task waits for a node for longer than a minute.
  - {always: {from: 20s}, service: "*", pending: {at_most: 0}, tolerate: 1m}
  # 14. Wherever the application runs, its agent runs too.
  - {at: end, service: tier=app, together_with: agent}
  # 15. Two replicas serve at every moment.
  - {always: {from: 20s}, service: web, serving: {at_least: 2}}
