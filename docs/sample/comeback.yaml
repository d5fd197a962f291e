version: 1
title: A worker fails and comes back
cluster: {managers: 1, workers: 2}
steps:
  - run: docker service create --detach --name web --replicas 3 --publish 80:80 nginx
  - {at: 10s, crash: worker1}
  - {after: 90s, recover: worker1}
expect:
  - {always: {from: 5s}, service: web, serving: {at_least: 2}}
  - {at: end, service: web, serving: 3}
