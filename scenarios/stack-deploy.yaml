version: 1
title: A stack is deployed, changed and deployed again
description: |
  A stack file defines a shop with three services. Its second version changes one service's image,
  adds one service and drops another. Only the tasks of changed services are replaced. A service that
  is no longer in the file keeps running until you deploy with `--prune`. Deploying also resets a
  replica count set by `docker service scale` to the value in the file.

cluster: {managers: 1, workers: 2}

files:
  shop.yml: |
    version: "3.8"
    services:
      web:
        image: shop/web:${TAG:-1}
        ports: ["80:8080"]
        environment: [DB_HOST=db]
        secrets: [db_password]
        deploy:
          replicas: 2
          update_config: {order: start-first, delay: 5s}
          placement: {constraints: [node.role == worker]}
      db:
        image: postgres:16
        secrets: [db_password]
        deploy: {placement: {constraints: [node.hostname == worker1]}}
      mailer: {image: shop/mailer:1}
    secrets: {db_password: {file: ./password.txt}}
  shop2.yml: |
    version: "3.8"
    services:
      web:
        image: shop/web:2
        ports: ["80:8080"]
        environment: [DB_HOST=db]
        secrets: [db_password]
        deploy:
          replicas: 2
          update_config: {order: start-first, delay: 5s}
          placement: {constraints: [node.role == worker]}
      db:
        image: postgres:16
        secrets: [db_password]
        deploy: {placement: {constraints: [node.hostname == worker1]}}
      cache: {image: "redis:7"}
    secrets: {db_password: {file: ./password.txt}}
  password.txt: correct horse

steps:
  - at: 1s
    run: docker stack deploy --detach -c shop.yml shop
  - at: 20s
    run: docker stack services shop
  - at: 21s
    run: docker service scale --detach shop_web=4
  - at: 40s
    run: docker stack deploy --detach -c shop2.yml shop
    note: shop_web goes from four replicas back to the two that the file specifies.
  - at: 80s
    run: docker stack services shop
    note: shop_mailer is no longer in the file, but it still runs.
  - at: 81s
    run: docker stack deploy --detach --prune -c shop2.yml shop
  - at: 100s
    run: docker stack ps shop
  - at: 101s
    run: docker stack rm shop
  - at: 130s
    run: docker stack ls

expect:
  - {at: 19s, service: shop_web, running: 2}
  - {at: 35s, service: shop_web, running: 4}
  - {at: 79s, service: shop_web, running: 2}
  - {at: 79s, service: shop_mailer, running: 1}
  - at: 79s
    output_of: docker service ps --filter desired-state=running --format '{{.Image}}' shop_db
    equals: postgres:16
  - at: 79s
    output_of: docker service ps --format '{{.DesiredState}}' shop_db
    equals: Running
    why: The spec of shop_db did not change, so its original task still runs.
  - {at: 99s, service: shop_cache, running: 1}
  - at: 99s
    output_of: docker service ls --filter name=shop_mailer -q
    equals: ''
  - {at: end, output_of: docker secret ls -q, equals: ''}
  - {at: end, output_of: 'docker network ls --filter label=com.docker.stack.namespace=shop -q', equals: ''}
