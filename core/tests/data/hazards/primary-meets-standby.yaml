title: A primary and its standby stay on different nodes
cluster:
  managers: [{name: manager, count: 3, availability: drain}]
  workers: [{name: w1}, {name: w2, labels: {disk: ssd}}, {name: w3, labels: {disk: ssd}}]
steps:
- {at: 1s, run: docker service create -d --name primary postgres:17}
- {at: 2s, run: docker service create -d --name standby --constraint node.labels.disk==ssd postgres:17}
expect:
- {at: end, service: primary, apart_from: standby}
