# What is known about popular images, by repository.
#
# entrypoint, command  as in the image's Dockerfile
# port, answer         where it listens and what it says
# role                 `stateless` if it keeps nothing, `store` for a database, a cache or a queue
# volumes              where it keeps data
# builds               what differs by tag. The first that fits counts, and nothing is known if none does:
#   like, from         a part of the tag; the first version. A tag without a version counts as the newest
#   has, lacks         programs for the network. What it lacks takes effect as `typical` does
# newest               the last version that a closed lesson can pull
# tools                programs that come with the server
# executes_options     its entrypoint takes even `--option` for a program
# named_after_host     it names its data after the container's hostname, unless this variable gives another name
# moved                `from` this major version, the data is in the volume `to`. With a mount at the old place, it exits
#                      unless `variable` is set. That takes effect as `typical` does
# typical              takes effect only with `well_known_images: true`, and is a notice otherwise:
#   port, answer       as above. Images that listen on several ports have none here
#   warm_up            the time until it listens; an estimate, not a measurement
#   ready              what it logs then
#   needs              variables of which one has to be set, or it logs `refusal` and exits with 1. With `=`, only
#                      that value counts

adminer:
  entrypoint: [entrypoint.sh, docker-php-entrypoint]
  command: [php, -S, "[::]:8080", -t, /var/www/html]
  typical: {port: 8080, answer: "<title>Login - Adminer</title>"}
alpine: {newest: [3, 24], command: [/bin/sh], builds: &busybox [{has: wget nc ping, lacks: curl}]}
bash: {entrypoint: [docker-entrypoint.sh], command: [bash], builds: *busybox}
busybox: {command: [sh], builds: *busybox}
caddy:
  builds: [{has: wget nc}]
  command: [caddy, run, --config, /etc/caddy/Caddyfile, --adapter, caddyfile]
  typical: {answer: "<title>Caddy works!</title>"}
containous/whoami: {role: stateless, port: 80, answer: "Hostname: {hostname}", builds: &bare [{lacks: curl wget nc nslookup ping}]}
debian: {command: [bash], builds: *bare}
dockersamples/visualizer: {role: stateless, command: [npm, start], port: 8080}
drupal:
  builds: &curl [{has: curl}]
  typical: {port: 80, warm_up: 1s, answer: "<title>Choose language | Drupal</title>"}
elasticsearch:
  role: store
  builds: *curl
  volumes: [/usr/share/elasticsearch/data]
  typical:
    port: 9200
    warm_up: 5s
    answer: '{"name": "{hostname}", "cluster_name": "elasticsearch", "tagline": "You Know, for Search"}'
fedora: {command: [/bin/bash], builds: *curl}
ghost:
  volumes: [/var/lib/ghost/content]
  typical: {port: 2368, warm_up: 5s, answer: "<title>Ghost</title>"}
golang: {command: [bash]}
grafana/grafana:
  builds: [{like: ubuntu, has: curl}, {from: "7", has: wget nc}]
  entrypoint: [/run.sh]
  volumes: [/var/lib/grafana]
  typical: {port: 3000, warm_up: 3s, answer: "<title>Grafana</title>"}
haproxy:
  role: stateless
  entrypoint: [docker-entrypoint.sh]
  command: [haproxy, -f, /usr/local/etc/haproxy/haproxy.cfg]
  builds: &both [&alpine {like: alpine, has: wget nc, lacks: curl}, {lacks: curl wget nc}]
hello-world: {role: stateless, command: [/hello]}
httpd:
  role: stateless
  newest: [2, 4]
  tools: httpd apachectl
  builds: *both
  command: [httpd-foreground]
  port: 80
  typical: {answer: "<html><body><h1>It works!</h1></body></html>"}
mariadb:
  role: store
  tools: mariadb mariadb-admin healthcheck.sh
  entrypoint: [docker-entrypoint.sh]
  command: [mariadbd]
  port: 3306
  volumes: [/var/lib/mysql]
  typical:
    warm_up: 8s
    ready: "mariadbd: ready for connections."
    needs:
    - MARIADB_ROOT_PASSWORD
    - MARIADB_ROOT_PASSWORD_HASH
    - MARIADB_RANDOM_ROOT_PASSWORD
    - MARIADB_ALLOW_EMPTY_ROOT_PASSWORD
    - MYSQL_ROOT_PASSWORD
    - MYSQL_RANDOM_ROOT_PASSWORD
    - MYSQL_ALLOW_EMPTY_PASSWORD
    refusal: "Database is uninitialized and password option is not specified"
memcached: {role: store, entrypoint: [docker-entrypoint.sh], command: [memcached], port: 11211, builds: *both}
mongo:
  role: store
  tools: mongosh
  entrypoint: [docker-entrypoint.sh]
  command: [mongod]
  port: 27017
  volumes: [/data/db]
  typical: {warm_up: 2s, ready: Waiting for connections}
mysql:
  role: store
  tools: mysql mysqladmin mysqldump
  entrypoint: [docker-entrypoint.sh]
  command: [mysqld]
  port: 3306
  volumes: [/var/lib/mysql]
  typical:
    warm_up: 15s
    ready: "mysqld: ready for connections."
    needs: [MYSQL_ROOT_PASSWORD, MYSQL_RANDOM_ROOT_PASSWORD, MYSQL_ALLOW_EMPTY_PASSWORD]
    refusal: "Database is uninitialized and password option is not specified"
nginx:
  role: stateless
  newest: [1, 31]
  tools: nginx-debug envsubst
  executes_options: true
  entrypoint: [/docker-entrypoint.sh]
  command: [nginx, -g, "daemon off;"]
  port: 80
  builds:
  - {like: slim, has: wget nc, lacks: curl}
  - {like: alpine, from: "1.18", has: curl wget nc}
  - {from: "1.18", has: curl, lacks: wget nc}
node:
  tools: npm npx yarn
  entrypoint: [docker-entrypoint.sh]
  command: [node]
  builds: [*alpine, {like: slim, from: "14", lacks: curl wget nc}, {like: slim}, {has: curl wget}]
portainer/agent:
  role: stateless
  entrypoint: [./agent]
  typical: {port: 9001}
portainer/portainer-ce:
  entrypoint: [/portainer]
  volumes: [/data]
  typical: {warm_up: 2s, answer: "<title>Portainer</title>"}
postgres:
  role: store
  newest: [18]
  tools: psql pg_isready pg_dump
  builds: *both
  entrypoint: [docker-entrypoint.sh]
  command: [postgres]
  port: 5432
  volumes: [/var/lib/postgresql/data]
  moved: {from: 18, to: /var/lib/postgresql, variable: PGDATA}
  typical:
    warm_up: 3s
    ready: database system is ready to accept connections
    needs: [POSTGRES_PASSWORD, POSTGRES_HOST_AUTH_METHOD=trust]
    refusal: "Error: Database is uninitialized and superuser password is not specified."
prom/node-exporter:
  role: stateless
  newest: [1]
  builds: *busybox
  entrypoint: [/bin/node_exporter]
  typical: {port: 9100, answer: "<title>Node Exporter</title>"}
prom/prometheus:
  builds: *busybox
  entrypoint: [/bin/prometheus]
  command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus]
  volumes: [/prometheus]
  typical: {port: 9090, warm_up: 1s, answer: "<title>Prometheus</title>"}
python: {command: [python3], tools: python pip, builds: [*alpine, {like: slim, lacks: curl wget nc}, {has: curl wget}]}
rabbitmq:
  role: store
  tools: rabbitmqctl rabbitmq-diagnostics
  builds: *both
  entrypoint: [docker-entrypoint.sh]
  command: [rabbitmq-server]
  volumes: [/var/lib/rabbitmq]
  named_after_host: RABBITMQ_NODENAME
  typical: {warm_up: 8s, ready: Server startup complete}
redis:
  role: store
  newest: [8]
  tools: redis-cli
  builds: *both
  entrypoint: [docker-entrypoint.sh]
  command: [redis-server]
  port: 6379
  volumes: [/data]
  typical: {ready: Ready to accept connections}
registry:
  builds: *busybox
  entrypoint: [/entrypoint.sh]
  command: [/etc/docker/registry/config.yml]
  volumes: [/var/lib/registry]
  typical: {port: 5000}
traefik:
  role: stateless
  entrypoint: [/entrypoint.sh]
  command: [traefik]
  port: 80
  builds: [{from: "2", has: wget nc, lacks: curl}]
traefik/whoami: {role: stateless, entrypoint: [/whoami], port: 80, answer: "Hostname: {hostname}", builds: *bare}
ubuntu: {command: [/bin/bash], builds: *bare}
wordpress:
  builds: *curl
  entrypoint: [docker-entrypoint.sh]
  command: [apache2-foreground]
  volumes: [/var/www/html]
  typical: {port: 80, warm_up: 2s, answer: "<title>WordPress &rsaquo; Installation</title>"}
