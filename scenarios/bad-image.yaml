version: 1
title: An update to an image that does not work
description: |
  The new image exits with code 1 after one second. Three services get the same update, each with a
  different failure action. `pause`, the default, stops the update when a new task fails, and the
  remaining tasks keep serving the old version. The first new task fails a second after it reaches
  RUNNING. By then the update has moved on to the next slot, so two of four replicas are lost. An
  `--update-delay` would have saved one. `continue` replaces every task, and all of them keep
  crashing. `rollback` restores the previous spec, and is the only action that ends with all replicas
  running. An update to an image that does not exist also pauses, because its task is rejected.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

images:
  app: {tags: ["1", "2"]}
  app:bad:
    exits: {after: 1s, code: 1}

steps:
  - at: 1s
    run: docker service create --detach --name pausing --replicas 4 app:1
  - at: 1s
    run: docker service create --detach --name going-on --replicas 4 --update-failure-action continue app:1
  - at: 1s
    run: docker service create --detach --name going-back --replicas 4 --update-failure-action rollback app:1
  - at: 10s
    run: docker service update --image app:bad pausing
    fails: true
    note: The CLI waits for the update. If the update stops, it prints why and exits with code 1.
  - at: 40s
    run: docker service update --detach --image app:bad going-on
  - at: 40s
    run: docker service update --image app:bad going-back
  - at: 100s
    run: docker service ps pausing
  - at: 101s
    run: docker service ps --filter desired-state=running going-back
  - at: 102s
    run: docker service ls
  - at: 103s
    run: docker service update --image app:2 pausing
    note: A paused update does not block the next update, which starts from the current tasks.
  - at: 140s
    run: docker service update --image app:tow pausing
    fails: true
    note: This image does not exist. The CLI warns that it is not in the registry, and updates the service anyway.
  - at: 145s
    run: docker service ps --filter desired-state=running pausing

until: 150s

expect:
  - at: 39s
    output_of: docker service inspect --pretty pausing
    contains: 'update paused due to failure or early termination of task'
  - always: {from: 8s, to: 103s}
    service: pausing
    running: {at_least: 2}
    why: The update broke two replicas and left the other two unchanged.
  - at: 100s
    service: going-on
    running: {at_most: 3}
  - at: 100s
    output_of: docker service inspect --pretty going-back
    contains: 'rollback completed'
  - at: 100s
    service: going-back
    running: 4
    why: The failed task triggered a rollback to app:1.
  - {at: 139s, service: pausing, running: 4}
  - at: 145s
    output_of: docker service ps --no-trunc pausing
    contains: 'No such image: app:tow'
  - {at: end, service: pausing, running: 3}
