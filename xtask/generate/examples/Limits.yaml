steps:
- run: docker service create -d --name web --replicas 3 nginx
expect:
- {at: 30s, service: web, running: {at_least: 2, at_most: 4}}
