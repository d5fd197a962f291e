version: 1
title: An update that never ends
description: |
  A node fails just after an update has assigned a new task to it. The restart supervisor reschedules
  the task, but the update keeps waiting for the task it created, and an update has no timeout. Three
  tasks run, only one has the new image, and docker reports no error. `swarmlab run --until 5m` and
  `swarmlab explain` both show what the update is waiting for. Any change to the service, even a new
  label, restarts the update.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 3 app:1
  - at: 9s
    run: docker node update --availability pause worker2
  - at: 9s
    run: docker node update --availability pause worker3
    note: While worker2 and worker3 are paused, new tasks can only go to worker1.
  - at: 10s
    run: docker service update --detach --image app:2 web
  - at: 11s
    crash: worker1
    note: worker1 fails before the first new task has started on it.
  - at: 12s
    run: docker node update --availability active worker2
  - at: 12s
    run: docker node update --availability active worker3
  - at: 5m
    run: docker service inspect --format '{{.UpdateStatus.State}}' web
    note: The update has made no progress for minutes, but its state is still `updating`.
  - at: 5m1s
    run: docker service ps --filter desired-state=running web
  - at: 5m2s
    run: docker service update --detach --label-add touched=yes web
    note: Adding a label restarts the update, which replaces the remaining tasks.

expect:
  - at: 5m
    output_of: docker service inspect --format '{{.UpdateStatus.State}}' web
    contains: updating
  - at: 5m
    output_of: docker service ls
    contains: 4/3
    why: The old task on the failed node is still counted as running.
  - at: 5m1s
    output_of: docker service ps --filter desired-state=running --format '{{.Image}}' web
    contains: app:1
  - at: 6m
    output_of: docker service ps --filter desired-state=running --format '{{.Image}}' web
    lacks: app:1
  - at: 6m
    output_of: docker service inspect --format '{{.UpdateStatus.State}}' web
    contains: completed
