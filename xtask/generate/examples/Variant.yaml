title: What if a worker dies?
cluster: {managers: 1, workers: 2}
steps:
- {at: 1s, run: docker service create -d --name web --constraint node.role==worker nginx}
- {at: 30s, crash: worker1}
hide_outcomes: true
variants:
- name: as it is
- name: two replicas, and a repair
  set: [web.replicas=2]
  steps: [{at: 1m, recover: worker1}]
  expect: [{at: end, service: web, serving: 2}]
