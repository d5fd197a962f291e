version: 1
title: A container that crashes, and the policies for it
description: |
  A program that exits with code 1 after three seconds runs under three restart policies. By default,
  Swarm replaces a failed task after five seconds and never stops trying. With
  `--restart-max-attempts 2`, it tries twice more and then gives up. With `--restart-condition none`,
  it does not retry at all. Swarm never restarts the same task. Each attempt is a new task, and the
  task history keeps the last five for each slot.

cluster:
  managers: 1
  workers: 2

images:
  fragile:
    exits: {after: 3s, code: 1}

steps:
  - at: 1s
    run: docker service create --detach --name forever fragile
  - at: 1s
    run: docker service create --detach --name twice --restart-max-attempts 2 --restart-delay 1s fragile
  - at: 1s
    run: docker service create --detach --name once --restart-condition none fragile
  - at: 60s
    run: docker service ps forever
    note: The task history lists the last five tasks of the slot, newest first.
  - at: 61s
    run: docker service ps twice
  - at: 62s
    run: docker service ps once

until: 70s

expect:
  - {at: 60s, output_of: docker service ps forever, contains: 'task: non-zero exit (1)'}
  - {at: 60s, output_of: docker service ps forever, contains: '\_ forever.1'}
  - {at: 61s, service: twice, running: 0}
  - {at: 61s, task: twice.1, state: failed}
  - {at: 62s, task: once.1, state: failed}
  - {at: 62s, service: once, running: 0}
  - at: 61s
    service: twice
    pending: 0
    why: After two more attempts, the task is not restarted.
