title: Workers are not restarted
cluster:
  managers: [{name: manager, count: 3, availability: drain}]
  workers: 3
steps:
- {at: 1s, run: docker service create -d --name queue --replicas 3 --restart-condition none redis}
expect:
- {at: end, service: queue, serving: {at_least: 1}}
