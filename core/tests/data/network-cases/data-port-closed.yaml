version: 1
title: The nodes are Ready and the containers do not reach each other
# moby/moby 40590, 30972, 36199; classicswarm 2687: 2377 is open, 4789/udp is not
cluster: {managers: 1, workers: 2}
steps:
- {at: 1s, run: docker service create -d --name web --constraint node.hostname==worker1 -p 8080:80 nginx}
- {at: 20s, block_data: "worker1, worker2"}
- {at: 40s, run: docker node ls}
- {at: 90s, heal: network}
traffic:
- {name: all, to: 8080, rate: 1, from: 30s, until: 60s}
- {name: checked, to: 8080, rate: 1, from: 30s, until: 60s, check_every: 1s}
expect:
- {at: 60s, on: worker1, output_of: curl -m 2 localhost:8080, exit_code: 0}
- {at: 60s, on: manager1, output_of: curl -m 2 localhost:8080, exit_code: 28}
- {at: 60s, node: worker1, state: ready}
- {at: 91s, output_of: curl -m 2 localhost:8080, exit_code: 0}
- {at: end, traffic: all, ok: 10, timed_out: 20}
- {at: end, traffic: checked, ok: 30}
until: 2m
