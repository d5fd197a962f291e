# The four nodes of a zone are marked down at four different times, and a task that hops among them uses up its three
# restarts. That happens in about 4 of 1,000 runs.
operations: {only: [outage]}
expect:
- {at: end, service: db, serving: 1}
cluster:
  managers: [{name: m, availability: drain}]
  workers: [{name: a, count: 4, labels: {zone: a}}, {name: b, count: 4, labels: {zone: b}}]
steps:
- {at: 1s, run: docker service create -d --name db --restart-max-attempts 3 --restart-delay 1s redis}
