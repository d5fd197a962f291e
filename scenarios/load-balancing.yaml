version: 1
title: Every node answers, and the containers take turns
description: |
  This is the usual demonstration of the routing mesh. Two nginx containers run on two workers, each
  with a different page. Requests to the published port on any node, including the manager, go to the
  two containers in turn. Each node runs its own round robin over the connections it receives.

cluster:
  managers:
    - {name: swarm-manager, address: 192.168.56.10}
  workers:
    - {name: swarm-worker1, address: 192.168.56.11}
    - {name: swarm-worker2, address: 192.168.56.12}

steps:
  - at: 1s
    run: >-
      docker service create --name web-alb --constraint node.role==worker --replicas 2
      --publish 8081:80 nginx
  - at: 20s
    on: swarm-worker1
    run: docker ps
  - at: 21s
    on: swarm-worker2
    run: docker ps
  - at: 30s
    on: swarm-worker1
    run: echo "<h1>Hello - Docker Swarm Worker1</h1>" > index.html
  - at: 31s
    on: swarm-worker1
    run: docker cp index.html $(docker ps -q --filter name=web-alb):/usr/share/nginx/html/index.html
    note: This gives the container on swarm-worker1 its own page.
  - at: 32s
    on: swarm-worker2
    run: echo "<h1>Hello - Docker Swarm Worker2</h1>" > index.html
  - at: 33s
    on: swarm-worker2
    run: docker cp index.html $(docker ps -q --filter name=web-alb):/usr/share/nginx/html/index.html
  - at: 40s
    run: curl 192.168.56.10:8081
    note: The manager runs no container of this service, but forwards the request to one.
  - at: 41s
    run: curl 192.168.56.10:8081
    note: The next request goes to the other container.
  - at: 42s
    run: curl 192.168.56.10:8081
  - at: 50s
    run: docker node update --availability drain swarm-worker2
  - at: 60s
    run: curl 192.168.56.12:8081
    note: The drained node still accepts requests and forwards them to containers on other nodes.

expect:
  - {at: 19s, service: web-alb, node: swarm-worker1, running: 1}
  - {at: 19s, service: web-alb, node: swarm-worker2, running: 1}
  - {at: 42s, output_of: 'curl -s 192.168.56.10:8081 192.168.56.10:8081', contains: Worker1}
  - {at: 42s, output_of: 'curl -s 192.168.56.10:8081 192.168.56.10:8081', contains: Worker2}
  - at: end
    output_of: curl 192.168.56.12:8081
    contains: <h1>
    why: A drained node stays in the routing mesh.
