steps:
- run: docker service create -d --name web --replicas 3 nginx
operations:
  only: [maintain, outage, update web]
  except: [outage manager1]
  failures_at_once: 2
  commands: [docker service update -d --image nginx:1.29 web]
