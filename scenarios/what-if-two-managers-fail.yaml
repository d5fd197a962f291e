version: 1
title: What if two managers fail?
description: |
  A swarm needs a quorum, which is a majority of its managers. Three or four managers tolerate one
  failure, and five tolerate two. Without a quorum, the swarm cannot be changed, but running tasks
  keep serving.

cluster:
  managers: [{name: manager, count: 3, availability: drain}]
  workers: 2

traffic:
  - {name: people, to: 8080, nodes: [worker1, worker2], rate: 10, from: 8s, until: 2m}

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 2 --publish 8080:80 nginx
  - {at: 10s, crash: manager2}
  - {at: 10s, crash: manager3}
  - at: 40s
    run: docker service scale --detach web=6

until: 2m

expect:
  - {at: end, traffic: people, failed: 0}

variants:
  - name: 3 managers
    expect: [{at: end, quorum: false}]
  - name: 4 managers
    set: [managers=4]
    expect: [{at: end, quorum: false}]
  - name: 5 managers
    set: [managers=5]
    expect: [{at: end, service: web, running: 6}]
