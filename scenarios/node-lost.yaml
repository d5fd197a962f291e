version: 1
title: A node loses power
description: |
  Nobody tells the manager. It notices when heartbeats stay away, ten to sixteen seconds later.
  Until then the tasks of the dead node are shown as running, and nothing is replaced. Then the
  node is Down, its tasks are replaced, and the replacements start after the restart delay of five
  seconds. `docker service ls` counts tasks on the dead node as running all the while: it shows
  more than there are. When the node is back it cleans up, and gets nothing back.

cluster:
  managers: 1
  workers: 2

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 4 --constraint node.role==worker nginx
  - at: 20s
    crash: worker1
    note: From now on two of four replicas do not answer.
  - at: 25s
    run: docker service ls
    note: The manager does not know yet.
  - at: 45s
    run: docker node ls
  - at: 46s
    run: docker service ps web
    note: The old tasks keep the state that was seen last.
  - at: 47s
    run: docker service ls
  - at: 60s
    recover: worker1
  - at: 75s
    run: docker service ps web

expect:
  - {at: 25s, node: worker1, state: ready}
  - {at: 25s, output_of: docker service ls, contains: 4/4}
  - at: 25s
    service: web
    running: 4
    serving: 2
    why: The manager does not know that two of them are gone.
  - eventually: 37s
    node: worker1
    state: down
    why: Three heartbeats have to be missing.
  - {at: 46s, service: web, node: worker2, running: 4}
  - at: 47s
    output_of: docker service ls
    contains: 6/4
    why: Tasks on the dead node still count.
  - {at: end, node: worker1, state: ready}
  - at: end
    service: web
    node: worker1
    running: 0
    why: Nothing is moved back to a node that returns.
