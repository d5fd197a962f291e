# What is known about popular images, by repository. Tags make no difference.
#
# entrypoint, command  as in the image's Dockerfile
# port, answer         where it listens and what it says
# volumes              where it keeps data
# typical              takes effect only with `well_known_images: true`, and is a notice otherwise:
#   port, answer       as above. Images that listen on several ports have none here
#   warm_up            the time until it listens; an estimate, not a measurement
#   ready              what it logs then
#   needs              variables of which one has to be set, or it logs `refusal` and exits with 1

adminer:
  entrypoint: [entrypoint.sh, docker-php-entrypoint]
  command: [php, -S, "[::]:8080", -t, /var/www/html]
  typical: {port: 8080, answer: "<title>Login - Adminer</title>"}
alpine: {command: [/bin/sh]}
bash: {entrypoint: [docker-entrypoint.sh], command: [bash]}
busybox: {command: [sh]}
caddy:
  command: [caddy, run, --config, /etc/caddy/Caddyfile, --adapter, caddyfile]
  typical: {answer: "<title>Caddy works!</title>"}
containous/whoami: {port: 80, answer: "Hostname: {hostname}"}
debian: {command: [bash]}
dockersamples/visualizer: {command: [npm, start], port: 8080}
drupal:
  typical: {port: 80, warm_up: 1s, answer: "<title>Choose language | Drupal</title>"}
elasticsearch:
  volumes: [/usr/share/elasticsearch/data]
  typical:
    port: 9200
    warm_up: 5s
    answer: '{"name": "{hostname}", "cluster_name": "elasticsearch", "tagline": "You Know, for Search"}'
fedora: {command: [/bin/bash]}
ghost:
  volumes: [/var/lib/ghost/content]
  typical: {port: 2368, warm_up: 5s, answer: "<title>Ghost</title>"}
golang: {command: [bash]}
grafana/grafana:
  entrypoint: [/run.sh]
  volumes: [/var/lib/grafana]
  typical: {port: 3000, warm_up: 3s, answer: "<title>Grafana</title>"}
haproxy: {entrypoint: [docker-entrypoint.sh], command: [haproxy, -f, /usr/local/etc/haproxy/haproxy.cfg]}
hello-world: {command: [/hello]}
httpd:
  command: [httpd-foreground]
  port: 80
  typical: {answer: "<html><body><h1>It works!</h1></body></html>"}
mariadb:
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
memcached: {entrypoint: [docker-entrypoint.sh], command: [memcached], port: 11211}
mongo:
  entrypoint: [docker-entrypoint.sh]
  command: [mongod]
  port: 27017
  volumes: [/data/db]
  typical: {warm_up: 2s, ready: Waiting for connections}
mysql:
  entrypoint: [docker-entrypoint.sh]
  command: [mysqld]
  port: 3306
  volumes: [/var/lib/mysql]
  typical:
    warm_up: 15s
    ready: "mysqld: ready for connections."
    needs: [MYSQL_ROOT_PASSWORD, MYSQL_RANDOM_ROOT_PASSWORD, MYSQL_ALLOW_EMPTY_PASSWORD]
    refusal: "Database is uninitialized and password option is not specified"
nginx: {entrypoint: [/docker-entrypoint.sh], command: [nginx, -g, "daemon off;"], port: 80}
node: {entrypoint: [docker-entrypoint.sh], command: [node]}
portainer/agent:
  entrypoint: [./agent]
  typical: {port: 9001}
portainer/portainer-ce:
  entrypoint: [/portainer]
  volumes: [/data]
  typical: {warm_up: 2s, answer: "<title>Portainer</title>"}
postgres:
  entrypoint: [docker-entrypoint.sh]
  command: [postgres]
  port: 5432
  volumes: [/var/lib/postgresql/data]
  typical:
    warm_up: 3s
    ready: database system is ready to accept connections
    needs: [POSTGRES_PASSWORD, POSTGRES_HOST_AUTH_METHOD]
    refusal: "Error: Database is uninitialized and superuser password is not specified."
prom/node-exporter:
  entrypoint: [/bin/node_exporter]
  typical: {port: 9100, answer: "<title>Node Exporter</title>"}
prom/prometheus:
  entrypoint: [/bin/prometheus]
  command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus]
  volumes: [/prometheus]
  typical: {port: 9090, warm_up: 1s, answer: "<title>Prometheus</title>"}
python: {command: [python3]}
rabbitmq:
  entrypoint: [docker-entrypoint.sh]
  command: [rabbitmq-server]
  volumes: [/var/lib/rabbitmq]
  typical: {warm_up: 8s, ready: Server startup complete}
redis:
  entrypoint: [docker-entrypoint.sh]
  command: [redis-server]
  port: 6379
  volumes: [/data]
  typical: {ready: Ready to accept connections}
registry:
  entrypoint: [/entrypoint.sh]
  command: [/etc/docker/registry/config.yml]
  volumes: [/var/lib/registry]
  typical: {port: 5000}
traefik: {entrypoint: [/entrypoint.sh], command: [traefik], port: 80}
traefik/whoami: {entrypoint: [/whoami], port: 80, answer: "Hostname: {hostname}"}
ubuntu: {command: [/bin/bash]}
wordpress:
  entrypoint: [docker-entrypoint.sh]
  command: [apache2-foreground]
  volumes: [/var/www/html]
  typical: {port: 80, warm_up: 2s, answer: "<title>WordPress &rsaquo; Installation</title>"}
