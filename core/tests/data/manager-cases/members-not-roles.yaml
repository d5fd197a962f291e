version: 1
title: Managers are counted as Raft members, not by role
cluster: {managers: 3}
steps:
- {at: 5s, crash: manager2}
- {at: 5s, crash: manager3}
- {at: 60s, run: docker swarm init --force-new-cluster}
expect:
- at: 50s
  output_of: "docker info -f '{{.Swarm.ControlAvailable}} {{.Swarm.Managers}} {{.Swarm.Error}}'"
  contains: "true 0 rpc error: code = Unknown desc = The swarm does not have a leader."
  exit_code: 0
- {at: 70s, output_of: docker info, contains: "Managers: 1", lacks: "192.168.56.12:2377"}
- {at: 70s, output_of: docker swarm leave, contains: Removing the last manager}
