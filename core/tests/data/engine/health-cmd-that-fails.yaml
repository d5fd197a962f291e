version: 1
title: A health check that always fails
description: moby daemon/health.go runs the command; 1 is a failure.
cluster: {managers: 1, workers: 1}
steps:
- {at: 1s, run: "docker service create -d --name web --health-cmd 'exit 1' --health-interval 1s --health-retries 2 nginx"}
expect:
- {at: 20s, service: web, running: 0}
- {at: 20s, output_of: docker ps, lacks: (healthy)}
until: 20s
