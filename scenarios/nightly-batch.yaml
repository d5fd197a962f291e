version: 1
title: A nightly batch
description: |
  A job is a service whose tasks run to completion. `report` needs five completed tasks and runs two
  at a time. When one task completes, the next starts, until all five are done. `import` has one task,
  which fails. Swarm retries it twice in the same slot and then leaves the job incomplete. `cleanup`
  runs once on every node. Any update of a job runs the whole job again.

cluster:
  managers: 1
  workers: 2

images:
  report:
    exits: {after: 3s, code: 0}
  import:
    exits: {after: 1s, code: 1}
  cleanup:
    exits: {after: 2s, code: 0}

steps:
  - at: 1s
    run: docker service create --name report --mode replicated-job --replicas 5 --max-concurrent 2 report
    note: The command returns when the job is done.
  - at: 3s
    run: docker service ls
    note: Two tasks are running, and none of the five has completed.
  - at: 20s
    run: docker service ps report
    note: Job slots are numbered from 0. For slot 0, docker shows the node ID instead of the number.
  - at: 21s
    run: docker service create --detach --name cleanup --mode global-job cleanup
    note: A global job runs one task on every node.
  - at: 30s
    run: docker service ls
    note: Both jobs are done. Their completed tasks stay in the task history.
  - at: 31s
    run: >-
      docker service create --detach --name import --mode replicated-job --restart-max-attempts 2
      --restart-delay 1s import
    note: This job has one task, which fails on every attempt.
  - at: 45s
    run: docker service ps import
    note: The first attempt and both retries failed, so the job stays incomplete.
  - at: 46s
    run: docker service scale --detach report=3
    note: Scaling a job runs it again, here with three tasks.
  - at: 60s
    run: docker service ls

until: 62s

expect:
  - at: 3s
    output_of: docker service ls
    contains: 2/2 (0/5 completed)
    why: The job runs at most two tasks at once.
  - at: 20s
    service: report
    running: 0
    why: A job task that exits with code 0 is not replaced.
  - {at: 20s, task: report.1, state: complete}
  - {at: 20s, task: report.4, state: complete}
  - at: 30s
    output_of: docker service ls
    contains: 0/0 (3/3 completed)
    why: A global job also runs on the manager.
  - {at: 45s, output_of: docker service ps import, contains: 'task: non-zero exit (1)'}
  - at: 45s
    output_of: docker service ls
    contains: 0/1 (0/1 completed)
    why: No docker command reports that the job will never complete.
  - at: 60s
    output_of: docker service ls
    contains: 0/2 (3/3 completed)
    why: Only the tasks of the job's latest run are counted.
