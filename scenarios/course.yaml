version: 1
title: An afternoon with Docker Swarm
description: |
  The commands of an introductory course, in the order that students type them. They cover the
  visualizer, service logs, load balancing between two web servers, scaling, a rolling update, node
  maintenance, a stack, and removing a node.

cluster:
  managers:
    - {name: swarm-manager, address: 192.168.56.10}
  workers:
    - {name: swarm-worker1, address: 192.168.56.11}
    - {name: swarm-worker2, address: 192.168.56.12}

files:
  my-stack.yml: |
    version: '3.9'
    services:
      web:
        image: nginx
        ports: ["8080:80"]
        networks: [front]
        deploy:
          replicas: 2
          placement:
            constraints: [node.role == worker]
          restart_policy:
            condition: on-failure
          update_config:
            parallelism: 1
            delay: 10s
      db:
        image: redis:6.2.5-alpine
        networks: [front]
        volumes: ["data:/data"]
    networks:
      front:
    volumes:
      data:

steps:
  - at: 1s
    run: |
      docker service create \
        --name=viz_swarm \
        --publish=7070:8080 \
        --constraint=node.role==manager \
        --mount=type=bind,src=/var/run/docker.sock,dst=/var/run/docker.sock \
        dockersamples/visualizer
    note: The visualizer is a web page that shows the nodes and their containers.
  - at: 15s
    run: curl 192.168.56.10:7070

  - at: 20s
    run: |
      docker service create \
        --name swarm-replicated \
        --replicas 2 \
        --constraint node.role==worker \
        alpine:3 /bin/ash -c "while true; do echo 'Replicated Service'; sleep 3; done"
    note: This service prints a line every three seconds.
  - at: 35s
    run: docker service ls
  - at: 36s
    run: docker service ps swarm-replicated
  - at: 37s
    run: docker service logs -f swarm-replicated
    note: The command follows the logs until you press Ctrl-C.
  - at: 45s
    interrupt: swarm-manager
  - at: 46s
    run: docker service rm swarm-replicated

  - at: 60s
    run: |
      docker service create \
        --name web-alb \
        --constraint node.role==worker \
        --replicas 2 \
        --publish 8081:80 \
        nginx
    note: Two nginx replicas share one published port.
  - at: 75s
    run: docker service ps web-alb
  - at: 76s
    on: swarm-worker1
    run: docker ps
  - at: 77s
    on: swarm-worker1
    run: echo "<h1>Hello - Docker Swarm Worker1</h1>" > index.html
  - at: 78s
    on: swarm-worker1
    run: docker cp index.html $(docker ps -q --filter name=web-alb):/usr/share/nginx/html/index.html
  - at: 79s
    on: swarm-worker2
    run: docker ps
  - at: 80s
    on: swarm-worker2
    run: echo "<h1>Hello - Docker Swarm Worker2</h1>" > index.html
  - at: 81s
    on: swarm-worker2
    run: docker cp index.html $(docker ps -q --filter name=web-alb):/usr/share/nginx/html/index.html
  - at: 82s
    run: curl 192.168.56.10:8081
  - at: 83s
    run: curl 192.168.56.10:8081
    note: The other replica answers this request.

  - at: 85s
    run: docker service scale web-alb=5
  - at: 100s
    run: docker service scale web-alb=3

  - at: 120s
    run: docker service create --name my-database --replicas 3 redis:6.0-alpine
  - at: 135s
    run: docker service update --image redis:6.2.5-alpine my-database
  - at: 142s
    run: docker service ps my-database
    note: The update replaced the tasks with the newer image, one at a time.

  - at: 170s
    run: docker node update --availability drain swarm-worker2
  - at: 180s
    run: docker node ls
  - at: 181s
    run: docker node update --availability active swarm-worker2

  - at: 190s
    run: docker stack deploy --compose-file my-stack.yml mystack
  - at: 205s
    run: docker stack ls
  - at: 206s
    run: docker stack services mystack
  - at: 207s
    run: docker stack ps mystack
  - at: 208s
    run: docker stack rm mystack

  - at: 220s
    run: docker swarm join-token worker
  - at: 221s
    run: docker swarm join-token manager
  - at: 222s
    run: docker swarm join-token --rotate worker
  - at: 230s
    run: docker node update --availability drain swarm-worker2
  - at: 240s
    on: swarm-worker2
    run: docker swarm leave
  - at: 270s
    run: docker node rm swarm-worker2
    note: The node can be removed once the manager has marked it as down.

expect:
  - {at: 15s, output_of: 'curl 192.168.56.10:7070', contains: viz_swarm.1}
  - {at: 45s, service: swarm-replicated, running: 2}
  - at: 45s
    output_of: docker service logs --tail 1 swarm-replicated
    contains: '@swarm-worker1    | Replicated Service'
  - {at: 84s, service: web-alb, node: swarm-worker1, running: 1}
  - {at: 84s, service: web-alb, node: swarm-worker2, running: 1}
  - {at: 84s, output_of: 'curl -s 192.168.56.10:8081 192.168.56.10:8081', contains: Worker1}
  - {at: 84s, output_of: 'curl -s 192.168.56.10:8081 192.168.56.10:8081', contains: Worker2}
  - {at: 99s, service: web-alb, running: 5}
  - {at: 119s, service: web-alb, running: 3}
  - at: 165s
    output_of: docker service ps --filter desired-state=running --format '{{.Image}}' my-database
    lacks: redis:6.0-alpine
  - {at: 180s, node: swarm-worker2, tasks: 0}
  - {at: 205s, service: mystack_web, running: 2}
  - {at: 219s, output_of: "docker stack ls --format '{{.Name}}'", equals: ''}
  - {at: end, output_of: "docker node ls --format '{{.Hostname}}'", lacks: swarm-worker2}
