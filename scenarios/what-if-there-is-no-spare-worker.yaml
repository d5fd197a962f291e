version: 1
title: What if a worker dies, and the others are full?
description: |
  Each task reserves 3 of a worker's 8 GiB, so a worker has room for two. Three workers are enough for six
  tasks, until one of them fails.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 6 --reserve-memory 3g nginx
  - {at: 10s, crash: worker1}

variants:
  - name: 3 workers
    expect: [{at: end, service: web, pending: 2}]
  - name: 4 workers
    set: [add-worker=worker1]
    expect: [{at: end, service: web, serving: 6}]
