version: 1
title: The engine forces a new cluster although its client was interrupted
cluster: {managers: 2}
steps:
- {at: 5s, crash: manager2}
- {at: 60s, run: docker swarm init --force-new-cluster}
- {at: 61s, interrupt: manager1}
expect:
- {at: 67s, output_of: docker node ls, exit_code: 1}
- {at: 69s, output_of: "docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'", contains: manager1 Ready Leader}
