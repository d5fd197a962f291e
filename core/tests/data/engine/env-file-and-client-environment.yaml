version: 1
title: Variables that the client knows
description: docker/cli opts/parse.go:22 and opts/env.go:26.
cluster: {managers: 1, workers: 1}
environment: {TAG: "7"}
files:
  env.txt: |
    A=1
steps:
- {at: 1s, run: docker service create -d --name file --env-file env.txt nginx}
- {at: 1s, run: docker service create -d --name variable -e TAG nginx}
- {at: 1s, run: docker config create proof env.txt}
expect:
- {at: 5s, output_of: "docker service inspect --format '{{json .Spec.TaskTemplate.ContainerSpec.Env}}' file", contains: A=1}
- {at: 5s, output_of: "docker service inspect --format '{{json .Spec.TaskTemplate.ContainerSpec.Env}}' variable", contains: TAG=7}
until: 5s
