version: 1
title: A wiped machine joins again, by the step and by the command
cluster: {managers: 3, workers: 2}
steps:
- {at: 1s, run: "docker service create -d --name web --mode global -p mode=host,target=80,published=80 nginx"}
- {at: 5s, crash: worker2}
- {at: 10s, wipe: worker1}
- {wipe: worker2}
- {wipe: manager3}
- {at: 40s, join: worker1}
- {on: worker2, run: "docker swarm join --token {token:worker} manager1:2377"}
- {join: manager3}
expect:
- {at: 70s, service: web, serving: 5}
- {at: 70s, output_of: curl worker1, exit_code: 0}
- {at: 70s, output_of: "docker info --format '{{.Swarm.Managers}} managers'", contains: 4 managers}
