version: 1
title: A database moves and finds an empty volume
description: |
  A volume with the `local` driver is stored on one node's disk. When that node fails, the database is
  rescheduled to another node, where Docker creates an empty volume with the same name. The data is
  not lost, but it stays on the failed node, and the task does not move back when that node returns. A
  second stack bind-mounts a directory that exists only on worker2. Its task is constrained to
  worker1, so it is rejected on every attempt.

cluster:
  managers: [{name: manager1}]
  workers:
    - {name: worker1}
    - {name: worker2, joined: false, paths: [/srv/files]}

files:
  shop.yml: |
    services:
      db:
        image: postgres:16
        volumes: ["data:/var/lib/postgresql/data"]
        deploy: {placement: {constraints: [node.role == worker]}}
    volumes: {data: {}}
  files.yml: |
    services:
      ftp:
        image: ftp:1
        volumes: ["/srv/files:/files"]
        deploy:
          placement: {constraints: [node.hostname == worker1]}
          restart_policy: {delay: 10s, max_attempts: 2}

steps:
  - at: 1s
    run: docker stack deploy --detach -c shop.yml shop
  - at: 10s
    join: worker2
  - at: 15s
    on: worker1
    run: docker volume ls
  - at: 20s
    crash: worker1
  - at: 60s
    on: worker2
    run: docker volume ls
    note: worker2 has a volume with the same name, but it is a new, empty one.
  - at: 70s
    recover: worker1
  - at: 100s
    run: docker stack ps shop
    note: worker1 is back, but the database stays on worker2.
  - at: 101s
    on: worker1
    run: docker volume rm shop_data
    fails: true
    note: The original data is still in this volume on worker1.
  - at: 110s
    run: docker stack deploy --detach -c files.yml files
  - at: 160s
    run: docker stack ps --no-trunc files

expect:
  - {at: 14s, service: shop_db, node: worker1, running: 1}
  - {at: 59s, service: shop_db, node: worker2, running: 1}
  - {at: 99s, service: shop_db, node: worker2, running: 1}
  - at: 59s
    on: worker2
    output_of: docker volume ls -q
    equals: shop_data
  - {at: 159s, service: files_ftp, running: 0}
  - at: 159s
    output_of: docker service ps --no-trunc --format '{{.Error}}' files_ftp
    contains: 'bind source path does not exist: /srv/files'
