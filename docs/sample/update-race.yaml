version: 1
title: An update to a command that fails at once
cluster: {managers: 1, workers: 2}
steps:
- {at: 1s, run: docker service create -d --name web --update-order start-first --restart-max-attempts 1 alpine sleep 1d}
- {at: 20s, run: docker service update -d --args false web}
