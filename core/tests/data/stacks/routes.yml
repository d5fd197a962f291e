services:
  traefik:
    image: traefik:v3.7
    command: [--providers.swarm, --providers.swarm.network=shop_pub, '--entrypoints.web.address=:80', '--entrypoints.other.address=:81']
    ports: ['80:80', '81:81']
    volumes: ['/var/run/docker.sock:/var/run/docker.sock']
    networks: [pub]
    deploy: {placement: {constraints: [node.role==manager]}}
  tasks: {image: app, networks: [pub, back], deploy: {replicas: 2, labels: {traefik.http.routers.a.rule: 'Host(`a`)', traefik.http.services.a.loadbalancer.server.port: 80}}}
  api: {image: app, networks: [pub], deploy: {labels: {traefik.http.routers.b.rule: 'Host(`a`) && PathPrefix(`/api`)', traefik.http.services.b.loadbalancer.server.port: 8000}}}
  vip: {image: app, networks: [pub], deploy: {replicas: 2, labels: {traefik.swarm.lbswarm: "true", traefik.http.routers.c.rule: 'Host(`vip`)', traefik.http.services.c.loadbalancer.server.port: 80}}}
  zero: {image: app, networks: [pub], deploy: {replicas: 0, labels: {traefik.http.routers.d.rule: 'Host(`zero`)', traefik.http.services.d.loadbalancer.server.port: 80}}}
  zerovip: {image: app, networks: [pub], deploy: {replicas: 0, labels: {traefik.swarm.lbswarm: "true", traefik.http.routers.e.rule: 'Host(`zerovip`)', traefik.http.services.e.loadbalancer.server.port: 80}}}
  noport: {image: app, networks: [pub], ports: ['90:80'], deploy: {labels: {traefik.http.routers.f.rule: 'Host(`noport`)'}}}
  off: {image: app, networks: [back], deploy: {labels: {traefik.http.routers.g.rule: 'Host(`off`)', traefik.http.services.g.loadbalancer.server.port: 80}}}
  disabled: {image: app, networks: [pub], deploy: {labels: {traefik.enable: "false", traefik.http.routers.h.rule: 'Host(`disabled`)', traefik.http.services.h.loadbalancer.server.port: 80}}}
  norule: {image: app, networks: [pub], deploy: {labels: {traefik.http.services.i.loadbalancer.server.port: 80}}}
  entry: {image: app, networks: [pub], deploy: {labels: {traefik.http.routers.j.rule: 'Host(`entry`)', traefik.http.routers.j.entrypoints: other, traefik.http.services.j.loadbalancer.server.port: 80}}}
  two: {image: app, networks: [pub], deploy: {labels: {traefik.http.routers.k.rule: 'Host(`two`)', traefik.http.services.k1.loadbalancer.server.port: 80, traefik.http.services.k2.loadbalancer.server.port: 81}}}
  rrvip: {image: app, networks: [pub], deploy: {endpoint_mode: dnsrr, labels: {traefik.swarm.lbswarm: "true", traefik.http.routers.l.rule: 'Host(`rrvip`)', traefik.http.services.l.loadbalancer.server.port: 80}}}
  inner: {image: app, networks: [pub], labels: {traefik.http.routers.m.rule: 'Host(`inner`)', traefik.http.services.m.loadbalancer.server.port: 80}}
  blue: {image: app, networks: [pub], deploy: {labels: {traefik.http.routers.n.rule: 'Host(`both`)', traefik.http.services.n.loadbalancer.server.port: 80}}}
  green: {image: app, networks: [pub], deploy: {labels: {traefik.http.routers.n.rule: 'Host(`both`)', traefik.http.services.n.loadbalancer.server.port: 80}}}
networks: {pub: {}, back: {}}
