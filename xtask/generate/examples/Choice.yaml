cluster: {managers: 1, workers: 2}
steps:
- {at: 1s, run: docker service create -d --name web --replicas 2 nginx}
- {at: 10s, run: docker service update -d --force web}
- {at: 30s, crash: worker2}
choices:
- {choice: node, of: web.1, nth: 1, is: worker2}
- {choice: slot-order, of: web, order: [web.2, web.1]}
- {choice: loss-noticed, is: latest}
- {choice: node-order, of: web, seed: 7}
