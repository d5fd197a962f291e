steps:
- run: docker service create -d --name web --replicas 4 --reserve-cpu 1 --reserve-memory 2g nginx
expect:
- {at: end, node: "*", max_reserved: {cpus: 80%, memory: 80%}}
