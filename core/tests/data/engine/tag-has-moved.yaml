version: 1
title: The same tag, another image
# moby/moby 31357, 30951: which commands notice that :latest is another image now?
cluster: {managers: 1, workers: 1}
files:
  s.yml: "services: {web: {image: \"app:latest\"}}"
steps:
- {at: 1s, run: docker stack deploy -c s.yml s}
- {at: 20s, push: app:latest}
- {at: 30s, run: docker stack deploy -c s.yml s}
- {at: 50s, run: docker service update -d --image app:latest s_web}
- {at: 80s, run: docker service ps s_web}
expect:
- {at: 45s, output_of: "docker service ps -q s_web | wc -l", equals: "2"}
until: 2m
