title: The small reservation is kept off the big node
cluster:
  managers: [{name: m, availability: drain}]
  workers: [{name: small, count: 2, memory: 4GiB}, {name: big, memory: 8GiB, labels: {size: big}}]
steps:
- {at: 1s, run: docker service create -d --name cache --reserve-memory 3g --constraint node.labels.size!=big redis}
- {at: 2s, run: docker service create -d --name db --reserve-memory 7g nginx}
expect:
- {at: end, service: db, serving: 1}
