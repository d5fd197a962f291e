title: A worker loses power
cluster:
  managers: [{name: manager, availability: drain}]
  workers: [{name: worker, count: 2, memory: 4GiB}]
steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 3 --reserve-memory 2G nginx
  - at: 30s
    crash: worker1
expect:
  - {at: end, service: web, serving: 3}
