version: 1
title: Four managers are no better than three
description: |
  Four managers need three for a quorum, so they tolerate one failure, the same as three managers.
  After two failures the quorum is lost. The fourth manager only adds a machine that can fail.

cluster:
  managers: 4

steps:
  - at: 1s
    crash: manager4
  - at: 5s
    run: docker service create --detach --name web --replicas 3 nginx
    note: Three of the four managers are up, which is a quorum.
  - at: 20s
    crash: manager3
  - at: 70s
    run: docker service ls
    fails: true
    note: Two of the four managers are up, which is not a quorum.
  - at: 71s
    on: manager2
    run: docker node demote manager4
    fails: true
    note: Without a quorum, the failed managers cannot be demoted or removed.

expect:
  - at: 19s
    service: web
    running: 3
