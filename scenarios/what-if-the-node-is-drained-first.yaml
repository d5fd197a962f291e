version: 1
title: What if the node is drained before it is switched off?
question:
  en: >-
    Three replicas answer 20 requests a second, and one of three workers is switched off. Do
    requests fail?
  ko: >-
    레플리카 3개가 초당 요청 20개에 응답하는 중에 워커 세 대 중 하나를 끕니다. 요청이 실패할까요?
measure: [requests, shortage]
description:
  en: |
    A drain moves the tasks away first. Without it, requests go to the dead node until the others
    notice.
  ko: >-
    드레인은 태스크를 먼저 옮깁니다. 그냥 끄면 다른 노드가 알아챌 때까지 요청이 꺼진 노드로 갑니다.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

traffic:
  - {name: people, to: 8080, nodes: [worker1, worker2], rate: 20, from: 5s, until: 60s}

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 3 --publish 8080:80 nginx
  - {at: 20s, crash: worker3}

variants:
  - name: switched off
    steps:
      - at: 20.5s
        note:
          en: The routing mesh, which spreads the requests, still sends a third of them to web.3.
          ko: 요청을 나누어 주는 라우팅 메시는 아직 3분의 1을 web.3으로 보냅니다.
    expect: [{at: end, traffic: people, failed: {at_least: 10}}]
  - name: drained first
    set: [drain=worker3@10s]
    steps:
      - at: 10s
        note:
          en: A drain stops the tasks of worker3, and starts new ones elsewhere.
          ko: 드레인은 worker3의 태스크를 멈추고 다른 노드에서 새 태스크를 시작합니다.
      - at: 14s
        note:
          en: worker3 is empty now, so it is safe to switch off.
          ko: 이제 worker3은 비어 있으므로 꺼도 안전합니다.
    expect: [{at: end, traffic: people, failed: 0}]
