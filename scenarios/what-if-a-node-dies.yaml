version: 1
title: What if a node dies under one replica, or under two?
question:
  en: >-
    Of two workers, the one with web.1 loses power. Does web stay up?
  ko: 워커 두 대 중 web.1이 있는 워커의 전원이 꺼집니다. web은 계속 동작할까요?
measure: [outage]
description:
  en: |
    One replica is down until the manager notices and replaces it. A second replica on another node
    keeps serving.
  ko: >-
    레플리카가 하나면 매니저가 알아채고 교체할 때까지 중단됩니다. 다른 노드의 두 번째 레플리카는 계속
    응답합니다.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 2

traffic:
  - {name: people, to: 8080, nodes: [worker1, worker2], check_every: 1s, rate: 10, from: 5s, until: 65s}

steps:
  - at: 1s
    run: docker service create --detach --name web --publish 8080:80 nginx
  - {at: 10s, crash: "node-of:web.1"}

variants:
  - name: 1 replica
    steps:
      - at: 15s
        note:
          en: The manager still believes that web.1 is running.
          ko: 매니저는 아직 web.1이 실행 중이라고 믿습니다.
    expect: [{at: 15s, service: web, serving: 0}]
  - name: 2 replicas
    set: [web.replicas=2]
    steps:
      - at: 15s
        note:
          en: A few requests went to web.1 and are lost. Now web.2 answers alone.
          ko: web.1로 간 요청 몇 개는 실패했습니다. 이제 web.2가 혼자 응답합니다.
      - at: 26s
        note:
          en: One more failure would now take both replicas.
          ko: 이제 장애가 한 번 더 나면 두 레플리카를 모두 잃습니다.
    expect: [{always: {from: 5s}, service: web, serving: {at_least: 1}}]
