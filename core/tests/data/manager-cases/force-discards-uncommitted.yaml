version: 1
title: A forced cluster discards what its leader could not commit
description: >-
  With this seed, the leader is marking worker1 as down when it steps down. That entry is in its log alone, and
  SwarmKit's loadAndStart drops it.
seed: 3
cluster:
  managers: [{name: manager, count: 3, availability: drain}]
  workers: 2
steps:
- {at: 1s, run: docker service create --detach --name web --replicas 4 nginx}
- {at: 20s, crash: manager2}
- {at: 20s, crash: manager3}
- {at: 60s, run: docker swarm init --force-new-cluster}
expect:
- {at: 69s, output_of: "docker node ls --format '{{.Hostname}} {{.Status}}'", contains: "worker1 Unknown\nworker2 Unknown"}
