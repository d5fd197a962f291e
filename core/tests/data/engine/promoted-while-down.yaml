version: 1
title: A node that is promoted while it is down
description: moby daemon/cluster/swarm.go:464-466 and cluster.go:412-424 count raft members (ManagerStatus), and this node never joined.
cluster: {managers: 1, workers: 2}
steps:
- {at: 1s, crash: worker1}
- {at: 30s, run: docker node promote worker1}
expect:
- {at: 60s, output_of: docker info, contains: 'Managers: 1'}
- {at: 60s, output_of: docker info, lacks: two-manager configuration}
- {at: 60s, output_of: docker swarm leave, contains: Removing the last manager erases all current state of the swarm}
until: 60s
