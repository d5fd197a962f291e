version: 1
title: A CPU limit that no node has
description: moby daemon/daemon_unix.go:505-508 refuses the container, so every task is REJECTED.
cluster: {managers: 1, workers: 1}
steps:
- {at: 1s, run: docker service create -d --name web --limit-cpu 16 nginx}
expect:
- {at: 30s, service: web, running: 0}
- at: 30s
  output_of: docker service ps --no-trunc web
  contains: range of CPUs is from 0.01 to 4.00, as there are only 4 CPUs available
until: 30s
