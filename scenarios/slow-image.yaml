version: 1
title: The first task on a node pays for the image
description: |
  Pulling an image of 500 MiB at 50 MiB/s takes ten seconds. Each node pulls the image once, and later
  tasks use the local copy. A task therefore starts quickly on a node that already has the image, and
  slowly on a node that does not.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

images:
  big/app:
    size: 500MiB

timing:
  image_pull_bandwidth: 50MiB/s

steps:
  - at: 1s
    run: docker service create --detach --name app --replicas 2 --constraint node.hostname!=worker3 big/app
  - at: 5s
    run: docker service ps app
    note: The tasks stay in the state Preparing while their nodes pull the image.
  - at: 20s
    run: docker service scale --detach app=4
    note: worker1 and worker2 already have the image.
  - at: 30s
    run: docker service create --detach --name app2 --constraint node.hostname==worker3 big/app
    note: worker3 has to pull the image first.

expect:
  - {at: 5s, task: app.1, state: preparing}
  - {at: 9s, service: app, running: 0}
  - {at: 15s, service: app, running: 2}
  - at: 23s
    service: app
    running: 4
    why: Tasks start quickly on nodes that already have the image.
  - {at: 38s, service: app2, running: 0}
  - {at: 45s, service: app2, running: 1}
