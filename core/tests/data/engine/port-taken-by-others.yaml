version: 1
title: The port is taken on the machine by something that is no service
# moby/moby 34824: the task fails with "port is already allocated"; the scheduler knows only its own tasks
cluster:
  managers: 1
  workers: [{name: w, ports_taken: [8080]}]
steps:
- {at: 1s, run: "docker service create -d --name web --constraint node.role==worker --publish mode=host,target=80,published=8080 nginx"}
expect:
- {at: 30s, output_of: docker service ps --no-trunc web, contains: port is already allocated}
until: 1m
