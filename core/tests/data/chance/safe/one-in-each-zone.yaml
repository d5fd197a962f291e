title: One replica in each zone
cluster:
  managers: [{name: m, count: 3, availability: drain}]
  workers: [{name: a1, labels: {zone: a}}, {name: b1, labels: {zone: b}}, {name: c1, labels: {zone: c}}]
steps:
- {at: 1s, run: docker service create -d --name web --replicas 3 --replicas-max-per-node 1 nginx}
expect:
- {always: {from: 10s}, service: web, serving: {at_least: 1}}
