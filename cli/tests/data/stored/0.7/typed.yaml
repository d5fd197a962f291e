version: 1
title: Stack live
until: 13.002s
cluster:
  nodes:
  - name: boss
    role: manager
    engine_version: 28.2.2
    availability: drain
  - name: storage
    labels:
      disk: ssd
      rack: '01'
    cpus: 2
    memory: 16GiB
  - name: app
    count: 2
    platform: linux/aarch64
  join_order: unknown
files:
  shop/base.yml: |
    services:
      web:
        image: nginx:${TAG}
        ports: ["8080:80"]
        deploy:
          replicas: ${COUNT}
          restart_policy: {condition: on-failure}
      db:
        image: postgres:16
        environment: {POSTGRES_PASSWORD: "${DB_PASSWORD}"}
        volumes: ["data:/var/lib/postgresql/data"]
        deploy:
          placement: {constraints: [node.labels.disk==ssd, node.labels.rack==01]}
    volumes: {data: {}}
environment:
  COUNT: '2'
  DB_PASSWORD: invented-word-7
  TAG: '1.20'
steps:
- at: 1s
  run: docker stack deploy --detach -c shop/base.yml live
- at: 3s
  run: docker service ls
- at: 3.001s
  stop_registry: all
- at: 3.002s
  start_registry: registry.example
