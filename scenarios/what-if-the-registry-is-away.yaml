version: 1
title: What if a stack is deployed again while the registry is away?
question:
  en: >-
    The registry is down, and the unchanged stack file is deployed again. Do all three replicas keep
    running?
  ko: >-
    레지스트리가 멈춘 상태에서 같은 스택 파일을 다시 배포합니다. 레플리카 3개가 모두 계속
    실행될까요?
measure: [tasks]
description:
  en: |
    Without the registry, a deployment drops the digest, and no node knows the tag. `--resolve-image
    changed` keeps the digest.
  ko: >-
    레지스트리 없이 배포하면 다이제스트가 빠지고, 태그를 아는 노드는 없습니다.
    `--resolve-image changed`는 다이제스트를 지킵니다.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

files:
  shop.yml: |
    services:
      web:
        image: shop:1
        ports: ["8080:80"]
        deploy: {replicas: 3}

traffic:
  - {name: people, to: 8080, nodes: [worker1, worker2, worker3], rate: 10, from: 5s, until: 45s}

steps:
  - at: 1s
    run: docker stack deploy --detach -c shop.yml shop
  - at: 10s
    stop_registry: all
    note:
      en: >-
        Running tasks need no registry. Their nodes know the image by its digest, a checksum, and
        not by the tag shop:1.
      ko: >-
        실행 중인 태스크에는 레지스트리가 필요 없습니다. 노드는 이미지를 태그 shop:1이 아니라
        체크섬인 다이제스트로 알고 있습니다.

until: 45s

variants:
  - name: as usual
    steps:
      - at: 15s
        run: docker stack deploy --detach -c shop.yml shop
        note:
          en: The digest is dropped, so a new task asks for a tag that no node has.
          ko: 다이제스트가 빠져서, 새 태스크는 어느 노드에도 없는 태그를 찾습니다.
    expect: [{at: end, service: shop_web, update: paused, serving: 2}]
  - name: resolve-image changed
    steps:
      - at: 15s
        run: docker stack deploy --detach --resolve-image changed -c shop.yml shop
        note:
          en: The tag is the same, so the service keeps its digest.
          ko: 태그가 같으므로 서비스는 다이제스트를 그대로 유지합니다.
    expect: [{always: {from: 5s}, service: shop_web, serving: 3}]
