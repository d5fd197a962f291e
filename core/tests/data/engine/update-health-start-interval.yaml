version: 1
title: An update that the client does not send
description: docker/cli update.go:1269 (updateHealthcheck, 28.2.2 and today's master) knows no --health-start-interval, so the spec stays as it is.
cluster: {managers: 1, workers: 1}
steps:
- {at: 1s, run: 'docker service create -d --name web --health-cmd true --health-interval 1s nginx'}
- {at: 20s, run: docker service update -d --health-start-interval 1s web}
expect:
- {at: 40s, output_of: docker service ps web, lacks: Shutdown}
until: 40s
