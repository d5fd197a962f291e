version: 1
title: The replica that never came back
description: |
  `--restart-condition none` is often read as "do not restart a container that exits". In fact it
  means that a task is never replaced, for any reason. When its node is drained, the task is stopped
  and the service stays one replica short. The task of the second service, which uses `on-failure`, is
  rescheduled, because a shutdown for a drain does not count as a successful exit.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 2

steps:
  - at: 1s
    run: docker service create --detach --name none --replicas 2 --restart-condition none nginx
  - at: 2s
    run: docker service create --detach --name failure --replicas 2 --restart-condition on-failure nginx
  - at: 10s
    run: docker node update --availability drain worker2
  - at: 30s
    run: docker service ls
    note: The service `none` shows 1/2 and does not recover.
  - at: 31s
    run: docker node update --availability active worker2
  - at: 60s
    run: docker service ps none

expect:
  - {at: 9s, service: none, running: 2}
  - {at: 9s, service: failure, running: 2}
  - at: 30s
    service: none
    running: 1
    why: With the restart condition `none`, a task is never replaced.
  - {at: 30s, service: failure, running: 2}
  - at: end
    service: none
    running: 1
    why: worker2 is active again, but the stopped task is still not replaced.
