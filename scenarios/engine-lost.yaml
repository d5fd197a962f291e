version: 1
title: An engine dies, its containers do not
description: |
  The managers hear heartbeats and nothing else. Whether a machine lost power, its engine was
  killed or somebody stopped the engine for an update: after fifteen seconds the node is DOWN, and its
  tasks are made anew elsewhere. On the machine itself it makes all the difference. A killed engine
  leaves its containers running, so for a while there are more of them than anybody asked for. A
  stopped one takes them along.

  What is left shows when the engine is back. The killed one does not know its containers any more:
  it ends them and says that they failed. Those that were stopped in good order are what the managers
  want them to be: shut down.

cluster:
  managers: 1
  workers: 2

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 4 --constraint node.role==worker nginx
  - at: 10s
    kill_engine: worker1
    note: The containers are not stopped.
  - at: 11s
    on: worker1
    run: docker ps
    fails: true
    note: No engine answers.
  - at: 40s
    run: docker service ls
    note: Counted is what was reported last, so six of four.
  - at: 45s
    recover: worker1
  - at: 55s
    run: docker service ps web
  - at: 60s
    stop_engine: worker2
    note: As in an update of docker.
  - at: 100s
    recover: worker2
  - at: 115s
    run: docker service ps web

expect:
  - {at: 18s, node: worker1, state: ready}
  - {at: 39s, node: worker1, state: down}
  - {at: 39s, node: worker2, tasks: 4}
  - {at: 54s, node: worker1, state: ready, why: Its tasks do not come back with it.}
  - {at: 59s, node: worker1, tasks: 0}
  - {at: 95s, node: worker1, tasks: 4}
  - {at: 120s, service: web, running: 4}
