version: 1
title: What if the new image crashes?
question:
  en: >-
    Three replicas are updated to an image that exits after a second. How many still work in the
    end?
  ko: >-
    레플리카 3개를 1초 뒤에 종료되는 이미지로 업데이트합니다. 마지막에는 몇 개가 동작할까요?
measure: [tasks, update, requests]
description:
  en: |
    A pause leaves one replica broken, and continuing breaks them all. Only a rollback brings the
    old version back.
  ko: >-
    일시 중지하면 레플리카 하나가, 계속하면 전부가 고장 납니다. 롤백만 이전 버전을 되살립니다.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

images:
  shop:1: {}
  shop:2: {exits: {code: 1, after: 1s}}

traffic:
  - {name: people, to: 8080, nodes: [worker1, worker2, worker3], rate: 10, from: 5s, until: 75s}

steps:
  - at: 1s
    run: docker service create --detach --name shop --replicas 3 --update-delay 5s --publish 8080:80 shop:1
  - at: 10s
    run: docker service update --detach --image shop:2 shop

until: 75s

variants:
  - name: pause
    steps:
      - at: 18s
        note:
          en: A pause protects the other replicas, but repairs nothing.
          ko: 일시 중지는 다른 레플리카를 지키지만 아무것도 고치지 않습니다.
    expect: [{at: end, service: shop, update: paused}]
  - name: roll back
    set: [shop.update-failure-action=rollback]
    steps:
      - at: 18s
        note:
          en: The other two replicas never got the bad image.
          ko: 나머지 두 레플리카는 잘못된 이미지를 받은 적이 없습니다.
    expect: [{at: end, service: shop, image: 'shop:1', running: 3}]
  - name: continue
    set: [shop.update-failure-action=continue]
    steps:
      - at: 45s
        note:
          en: Swarm calls this update completed, although no task works.
          ko: 동작하는 태스크가 없는데도 스웜은 이 업데이트를 완료로 봅니다.
    expect: [{at: end, service: shop, update: completed}]
