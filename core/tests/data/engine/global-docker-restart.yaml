version: 1
title: docker restart of the container of a task leaves two of them
# moby/moby 39130. The exit ends the task (swarmkit agent/exec/controller.go, Do: Wait -> Completed/Failed), the
# orchestrator replaces it, and the engine starts the old container again (moby daemon/restart.go). Nothing stops it:
# Do answers noop for a task that has ended, until the reaper removes the task.
cluster: {managers: 1, workers: 1}
steps:
- {at: 1s, run: docker service create -d --name g --mode global alpine top}
- {at: 20s, on: worker1, run: docker restart $(docker ps -q --filter name=g)}
expect:
- {at: 60s, on: worker1, output_of: "docker ps -q --filter name=g | wc -l", equals: "2"}
until: 2m
