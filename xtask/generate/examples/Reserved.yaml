steps:
- run: docker service create -d --name db --reserve-cpu 0.5 --reserve-memory 1g postgres
expect:
- {at: end, service: db, reserves: {cpus: 0.5, memory: 1GiB}}
