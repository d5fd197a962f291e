version: 1
title: What if a worker dies during the update?
question:
  en: >-
    shop has 2 replicas, and a new task passes its health check after 15s. A worker dies 3s into the
    update. Does shop stay up?
  ko: >-
    shop의 레플리카는 2개이고 새 태스크는 15초 뒤에 헬스 체크를 통과합니다. 업데이트 3초 만에
    워커가 꺼집니다. shop은 계속 동작할까요?
measure: [outage, update]
description:
  en: |
    Stop-first leaves shop one replica short, so one failure takes it down. With start-first, the
    old task still serves.
  ko: >-
    stop-first에서는 레플리카가 하나 모자라 장애 한 번에 중단됩니다. start-first에서는
    이전 태스크가 계속 응답합니다.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 2

images:
  shop:1: {health: {passes_after: 2s}}
  shop:2: {health: {passes_after: 12s}}

traffic:
  - {name: people, to: 8080, nodes: [worker1, worker2], check_every: 1s, rate: 10, from: 10s, until: 90s}

steps:
  - at: 1s
    run: docker service create --detach --name shop --replicas 2 --publish 8080:80 --health-interval 1s --health-start-period 30s shop:1
  - at: 15s
    run: docker service update --detach --image shop:2 shop
  - {at: 18s, crash: worker2}

variants:
  - name: stop-first
    steps:
      - at: 20s
        note:
          en: The update took one replica, and the failure took the other.
          ko: 레플리카 하나는 업데이트로, 다른 하나는 장애로 사라졌습니다.
    expect: [{at: 20s, service: shop, serving: 0}]
  - name: start-first
    set: [shop.update-order=start-first]
    steps:
      - at: 20s
        note:
          en: The old shop.1 serves until its successor is healthy.
          ko: 새 태스크가 healthy가 될 때까지 이전 shop.1이 응답합니다.
    expect: [{always: {from: 10s}, service: shop, serving: {at_least: 1}}]
