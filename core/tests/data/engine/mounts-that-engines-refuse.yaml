version: 1
title: The two classic mistakes with --mount
description: moby daemon/cluster/executor/container/validate.go:15-30 - the controller is not made, the task is REJECTED.
cluster: {managers: 1, workers: 1}
steps:
- {at: 1s, run: 'docker service create -d --name vol --mount source=/data,target=/data nginx'}
- {at: 1s, run: 'docker service create -d --name bind --mount type=bind,source=data,target=/data nginx'}
- {at: 1s, run: 'docker service create -d --name target --mount source=v,target=data nginx'}
expect:
- {at: 30s, output_of: docker service ps --no-trunc vol, contains: 'invalid volume mount source, must not be an absolute path: /data'}
- {at: 30s, output_of: docker service ps --no-trunc bind, contains: 'invalid bind mount source, must be an absolute path: data'}
- {at: 30s, output_of: docker service ps --no-trunc target, contains: 'invalid mount target, must be an absolute path: data'}
until: 30s
