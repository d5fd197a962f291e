version: 1
title: What if traffic grows tenfold?
question:
  en: >-
    A task needs 100 ms for each request. Today two tasks get 5 requests a second. If they get 50,
    do requests fail?
  ko: >-
    태스크는 요청을 하나씩 100ms에 처리합니다. 지금은 태스크 2개가 초당 요청 5개를 받습니다. 요청이
    열 배가 되면 실패할까요?
measure: [requests, tasks]
description:
  en: |
    Two tasks can answer 20 requests a second, but not 50. Swarm never adds replicas by itself.
  ko: >-
    태스크 둘은 초당 20건을 처리할 뿐, 50건은 감당하지 못합니다. 스웜은 레플리카를 스스로 늘리지
    않습니다.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

images:
  shop: {capacity: 1, service_time: 100ms}

traffic:
  - {name: people, to: 8080, nodes: [worker1, worker2, worker3], rate: 5, from: 5s, until: 45s}

steps:
  - at: 1s
    run: docker service create --detach --name shop --replicas 2 --publish 8080:80 shop

variants:
  - name: today
    steps:
      - at: 6s
        note:
          en: Two tasks can answer 20 requests a second, and 5 arrive.
          ko: 태스크 2개는 초당 20건을 처리할 수 있고, 5건이 들어옵니다.
    expect: [{at: end, traffic: people, failed: 0}]
  - name: ten times
    set: [traffic=10x]
    steps:
      - at: 6s
        note:
          en: 50 requests arrive each second, and 20 are handled. Soon all wait too long.
          ko: 매초 50건이 들어오고 20건만 처리됩니다. 곧 모든 요청이 너무 오래 기다리게 됩니다.
    expect: [{at: end, traffic: people, timed_out: {at_least: 500}}]
  - name: ten times, 6 replicas
    set: [traffic=10x, shop.replicas=6]
    steps:
      - at: 6s
        note:
          en: Six tasks can answer 60 requests a second, and 50 arrive.
          ko: 태스크 6개는 초당 60건을 처리할 수 있고, 50건이 들어옵니다.
    expect: [{at: end, traffic: people, failed: 0}]
