version: 1
title: What if the update has a health check?
question:
  en: >-
    The image needs five seconds until it listens. Three replicas are updated while requests arrive.
    Do requests fail?
  ko: >-
    이미지가 연결을 받기까지 5초가 걸립니다. 요청이 들어오는 동안 레플리카 3개를 업데이트합니다. 요청이
    실패할까요?
measure: [requests, update]
description:
  en: |
    A health check holds requests back until a new task can answer. Without one, even start-first
    sends them too early.
  ko: >-
    헬스 체크는 새 태스크가 응답할 수 있을 때까지 요청을 막아 줍니다. 없으면 start-first여도
    요청이 너무 일찍 갑니다.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

images:
  shop:1: {warm_up: 5s}
  shop:2: {warm_up: 5s}

traffic:
  - {name: people, to: 8080, nodes: [worker1, worker2, worker3], rate: 20, from: 10s, until: 60s}

steps:
  - at: 1s
    run: docker service create --detach --name shop --replicas 3 --publish 8080:80 shop:1
  - at: 15s
    run: docker service update --detach --image shop:2 shop

variants:
  - name: no health check
    steps:
      - at: 20s
        note:
          en: Swarm takes shop.1 for ready, but it does not listen yet.
          ko: 스웜은 shop.1이 준비되었다고 보지만, 아직 연결을 받지 않습니다.
    expect: [{at: end, traffic: people, refused: {at_least: 80}}]
  - name: start-first, no check
    set: [shop.update-order=start-first]
    steps:
      - at: 20s
        note:
          en: All old tasks have left the mesh before a new one listens.
          ko: 새 태스크가 연결을 받기 전에 이전 태스크가 모두 메시에서 빠졌습니다.
    expect: [{at: end, traffic: people, refused: {at_least: 40}}]
  - name: health check
    set: [shop.health-check=on]
    steps:
      - at: 20s
        note:
          en: Both the routing mesh and the update wait for the check.
          ko: 라우팅 메시와 업데이트가 모두 헬스 체크를 기다립니다.
    expect: [{at: end, traffic: people, failed: 0}]
