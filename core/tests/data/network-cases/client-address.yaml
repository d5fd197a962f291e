version: 1
title: The address that a container sees behind the routing mesh
# moby/moby 25526, docker/cli 5587: always one of the ingress network; the real one with mode=host
cluster: {managers: 1, workers: 1}
images: {whoami: {answer: "RemoteAddr: {client}\n"}}
steps:
- {at: 1s, run: docker service create -d --name a -p 8080:80 whoami}
- {at: 1s, run: "docker service create -d --name b --mode global --publish mode=host,target=80,published=8081 whoami"}
- {at: 1s, run: docker network create -d overlay --subnet 10.9.0.0/24 n}
- {at: 2s, run: docker service create -d --name c --network n --constraint node.role==manager whoami}
- {at: 20s, on: worker1, run: curl manager1:8080}
- {at: 21s, on: worker1, run: curl manager1:8081}
expect:
- {at: 22s, on: worker1, output_of: curl manager1:8080, contains: "RemoteAddr: 10.0.0."}
- {at: 22s, on: worker1, output_of: curl manager1:8081, contains: "RemoteAddr: 192.168.56."}
- {at: 22s, output_of: curl localhost:8081, contains: "RemoteAddr: 172.17.0.1"}
# The virtual IP is .2, the task .3, the load balancer of the node .4.
- {at: 22s, output_of: docker exec $(docker ps -qf name=c.1) curl -s c, contains: "RemoteAddr: 10.9.0.4"}
- {at: 22s, output_of: docker exec $(docker ps -qf name=c.1) curl -s tasks.c, contains: "RemoteAddr: 10.9.0.3"}
until: 30s
