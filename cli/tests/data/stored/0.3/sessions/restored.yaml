version: 1
until: 1m39.187s
cluster:
  nodes:
  - name: swarm-manager
    role: manager
images:
  alpine:
    tags:
    - latest
    - edge
    - 3*
  busybox:
    tags:
    - latest
    - stable*
    - musl
    - glibc
    - uclibc
    - 1*
  httpd:
    tags:
    - latest
    - alpine*
    - bookworm
    - trixie
    - 2*
  nginx:
    tags:
    - latest
    - stable*
    - mainline*
    - alpine*
    - perl
    - otel
    - bookworm*
    - trixie*
    - 1*
  postgres:
    tags:
    - latest
    - alpine*
    - bookworm
    - trixie
    - 9*
    - 1*
  redis:
    tags:
    - latest
    - alpine*
    - bookworm
    - trixie
    - 2*
    - 3*
    - 4*
    - 5*
    - 6*
    - 7*
    - 8*
well_known_images: true
steps:
- at: 0s
  run: docker service create --name web nginx
- at: 6.201s
  stop_engine: swarm-manager
- at: 6.202s
  run: tar -czf /root/swarm.tgz -C /var/lib/docker swarm
- at: 6.203s
  recover: swarm-manager
- at: 37.693s
  run: docker service rm web
- at: 37.694s
  stop_engine: swarm-manager
- at: 37.695s
  run: rm -rf /var/lib/docker/swarm
- at: 37.696s
  run: tar -xzf /root/swarm.tgz -C /var/lib/docker
- at: 37.697s
  recover: swarm-manager
