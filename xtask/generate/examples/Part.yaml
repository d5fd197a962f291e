steps:
- run: docker service create -d --name web --constraint node.labels.disk==ssd nginx
expect:
- {at: 30s, task: web.1, error: {contains: no suitable node}}
