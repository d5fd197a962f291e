# For `swarmlab diagnostic KIND`: a stack file with a finding of each kind, and a command that plays its harm.

- kind: refused
  stack: |
    services:
      web: {image: "nginx:1.27", mem_limit: 1g}
  command: plan shop.yml
  shows: mem_limit
- kind: short
  unless: some tasks run and `--nodes` is not given, since your swarm may have nodes for the others
  stack: |
    services:
      web:
        image: nginx:1.27
        deploy: {placement: {constraints: [node.platform.arch==amd64]}}
  command: run shop.yml
  shows: no suitable node
- kind: no-node
  unless: the service asks for a `node.id`, which no generated node has
  stack: |
    services:
      agent:
        image: example/agent:1
        deploy: {mode: global, placement: {constraints: [node.role==manger]}}
  command: run shop.yml
  shows: 0/0
- kind: loop
  unless: the service is on a shared network, where it may wait for a service of another stack
  stack: |
    services:
      migrate: {image: "alpine:3.20", command: echo done}
  command: run shop.yml --until 1m
  shows: exits every
- kind: exits
  unless: the password is missing for a postgres from before 2020, or for a mariadb that may restore a backup
  stack: |
    services:
      db: {image: "postgres:17"}
  command: run shop.yml --set well_known_images=true
  shows: non-zero exit (1)
- kind: never-restarts
  unless: the service does not look like a server
  stack: |
    services:
      web:
        image: nginx:1.27
        deploy: {restart_policy: {condition: none}}
  command: run shop.yml --set drain=manager1
  shows: is not replaced
- kind: local-volume
  unless: the volume is mounted as a folder for logs, a cache or temporary files, the service shares its node label with
    others, or each node has at most one of its several replicas
  stack: |
    services:
      db: {image: "redis:7", volumes: ["data:/data"]}
    volumes: {data: {}}
  command: run shop.yml --set drain=manager1
  shows: empty volume
- kind: host-data
  unless: the path has a variable, or a name such as /mnt or /nfs that suggests storage which all nodes share
  stack: |
    services:
      db: {image: "redis:7", volumes: ["/srv/redis:/data"]}
  command: run shop.yml --set drain=manager1
  shows: left the data
- kind: no-volume
  unless: a variable, an argument or a config may move the data into another mount
  stack: |
    services:
      db: {image: "mongo:8"}
  command: run shop.yml --set update=shop_db
  shows: shop_db.1 shutdown
- kind: two-writers
  unless: the image is not known to be a database
  stack: |
    services:
      db:
        image: redis:7
        volumes: ["data:/data"]
        deploy:
          placement: {constraints: [node.labels.data==true]}
          update_config: {order: start-first}
    volumes: {data: {}}
  command: run shop.yml --set update=shop_db
  shows: two tasks of shop_db write
- kind: shared-data
  unless: the tasks are on different nodes, and only the name of a path suggests that these share it
  stack: |
    services:
      db:
        image: redis:7
        volumes: ["data:/data"]
        deploy: {replicas: 2, placement: {constraints: [node.labels.data==true]}}
    volumes: {data: {}}
  command: run shop.yml
  shows: shop_db.1, shop_db.2 running on worker1
- kind: update-stuck
  stack: |
    services:
      proxy:
        image: nginx:1.27
        ports: [{target: 80, published: 80, mode: host}]
        deploy: {mode: global, update_config: {order: start-first}}
  command: run shop.yml --set update=shop_proxy
  shows: host-mode port already in use
- kind: route
  unless: the files have no Traefik, the router may only redirect, or the service joins an external network that may be Traefik's under another name
  stack: |
    services:
      proxy:
        image: traefik:v3.6
        command: [--providers.swarm, "--entrypoints.web.address=:80"]
        ports: ["80:80"]
        volumes: ["/var/run/docker.sock:/var/run/docker.sock"]
        deploy: {placement: {constraints: [node.role==manager]}}
      web:
        image: nginx:1.27
        deploy:
          labels: ["traefik.http.routers.web.rule=Host(`shop.example`)"]
  command: plan shop.yml --all
  shows: "404"
- kind: needs-manager
  unless: Traefik has a configuration file, which is not read
  stack: |
    services:
      proxy:
        image: traefik:v3.6
        command: [--providers.swarm, "--entrypoints.web.address=:80"]
        ports: ["80:80"]
        volumes: ["/var/run/docker.sock:/var/run/docker.sock"]
        deploy: {placement: {constraints: [node.role==worker]}}
      web:
        image: nginx:1.27
        deploy:
          labels:
            - traefik.http.routers.web.rule=Host(`shop.example`)
            - traefik.http.services.web.loadbalancer.server.port=80
  command: plan shop.yml --all
  shows: "404"
- kind: update-gap
  stack: |
    services:
      web: {image: "nginx:1.27", ports: ["80:80"]}
  command: run shop.yml --vary update=shop_web
  shows: is down
- kind: update
  stack: |
    services:
      web:
        image: nginx:1.27
        deploy: {replicas: 3, update_config: {parallelism: 3}}
  command: run shop.yml --set update=shop_web
  shows: is down
- kind: no-health-check
  stack: |
    services:
      web:
        image: example/web:1
        ports: ["80:80"]
        deploy: {update_config: {order: start-first}}
  command: run shop.yml --vary update=shop_web@1m --set images.example/web:1.warm_up=20s
  shows: ran but did not listen yet
- kind: late-health-check
  stack: |
    services:
      web:
        image: nginx:1.27
        healthcheck: {test: curl -f localhost, interval: 5m}
  command: run shop.yml
  shows: 302.100s · shop_web.1 running
- kind: ends-if-unhealthy
  stack: |
    services:
      web:
        image: nginx:1.27
        healthcheck: {test: curl -f localhost}
        deploy: {restart_policy: {condition: on-failure}}
  command: run shop.yml --set images.nginx:1.27.health.fails_after=1m
  shows: is not replaced
- kind: ends-with-engine
  stack: |
    services:
      web:
        image: nginx:1.27
        deploy: {restart_policy: {condition: on-failure}}
  command: run shop.yml --nodes 1+0 --seeds 20 --if reboot
  shows: stays down
- kind: no-restart-window
  stack: |
    services:
      web:
        image: example/web:1
        deploy: {restart_policy: {max_attempts: 2}}
  command: run shop.yml --set images.example/web:1.exits.after=1h --until 4h
  shows: is not replaced
- kind: restarts-used-up
  unless: the service is on a shared network, where it may wait for a service of another stack
  stack: |
    services:
      worker:
        image: alpine:3.20
        command: sh -c 'exit 1'
        deploy: {restart_policy: {max_attempts: 2}}
  command: run shop.yml
  shows: is not replaced
- kind: bind-mount
  stack: |
    services:
      web: {image: "nginx:1.27", volumes: ["/srv/site:/usr/share/nginx/html:ro"]}
  beside: [cluster.yaml, "cluster: {managers: [{name: manager1, paths: [/srv/site]}], workers: 1}"]
  command: run shop.yml --against cluster.yaml --set drain=manager1 --until 1m
  shows: bind source path does not exist
- kind: port-dropped
  stack: |
    services:
      web: {image: "caddy:2", ports: ["443:443", "443:443/udp"]}
  beside: [shop.prod.yml, "services: {web: {environment: [MODE=live]}}"]
  command: run shop.yml,shop.prod.yml
  shows: "caddy:2 *:443->443/udp"
- kind: two-in-slot
  stack: |
    services:
      worker: {image: "example/worker:1", stop_grace_period: 5m}
  command: run shop.yml --set update=shop_worker --set images.example/worker:1.stop=5m
  shows: runs twice
- kind: depends-on
  stack: |
    services:
      app: {image: "example/app:1", depends_on: [db]}
      db:
        image: redis:7
        healthcheck: {test: redis-cli ping, interval: 30s}
  command: run shop.yml
  shows: shop_app.1 running
- kind: large-machine
  stack: |
    services:
      web:
        image: nginx:1.27
        deploy: {resources: {reservations: {memory: 512G}}}
  command: plan shop.yml --nodes 1+2
  shows: insufficient resources
- kind: one-task
  stack: |
    services:
      web: {image: "nginx:1.27"}
  command: run shop.yml --set crash=manager1
  shows: shop_web is down
- kind: open-port
  stack: |
    services:
      cache: {image: "redis:7", ports: ["127.0.0.1:6379:6379"]}
  command: run shop.yml
  shows: "*:6379->6379/tcp"
- kind: ignored-key
  stack: |
    services:
      radio: {image: "example/radio:1", devices: ["/dev/ttyUSB0:/dev/ttyUSB0"]}
  command: plan shop.yml
  shows: "Ignoring unsupported options: devices"
- kind: route-risk
  stack: |
    services:
      proxy:
        image: traefik:v3.6
        command: [--providers.swarm, "--entrypoints.web.address=:80"]
        ports: ["80:80"]
  command: plan shop.yml --all
  shows: a socket that is not mounted
- kind: image-risk
  stack: |
    services:
      web: {image: ngnix}
  command: run shop.yml --set well_known_images=true --until 1m
  shows: No such image
