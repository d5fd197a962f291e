version: 1
title: A host port that is left to the engine
description: An engine takes a free port of ip_local_port_range (32768-60999).
cluster: {managers: 1, workers: 1}
steps:
- {at: 1s, run: 'docker service create -d --name web --mode global --publish mode=host,target=80 nginx'}
expect:
- {at: 10s, output_of: docker service ps web, lacks: '*:0->80/tcp'}
- {at: 10s, output_of: docker ps, lacks: '0.0.0.0:0->80/tcp'}
until: 10s
