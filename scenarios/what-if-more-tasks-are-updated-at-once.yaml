version: 1
title: What if more tasks are updated at once?
question:
  en: >-
    Six replicas get a new image while requests arrive. How many of them serve during the update?
  ko: >-
    요청이 들어오는 동안 레플리카 6개의 이미지를 바꿉니다. 업데이트 중에는 몇 개가 응답할까요?
measure: [fewest, update, requests]
description:
  en: |
    The more tasks an update replaces at once, the sooner it ends, and the fewer replicas serve
    meanwhile.
  ko: >-
    한 번에 교체하는 태스크가 많을수록 업데이트는 빨리 끝나고, 그동안 응답하는 레플리카는 적어집니다.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

traffic:
  - {name: people, to: 8080, nodes: [worker1, worker2, worker3], rate: 20, from: 5s, until: 50s}

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 6 --publish 8080:80 nginx:1.27
  - at: 10s
    run: docker service update --detach --image nginx:1.28 web

variants:
  - name: 1 at a time
    steps:
      - at: 13s
        note:
          en: Five replicas share the work of six.
          ko: 레플리카 5개가 6개의 일을 나눠 맡습니다.
    expect: [{always: {from: 5s}, service: web, serving: {at_least: 5}}]
  - name: 3 at a time
    set: [web.update-parallelism=3]
    steps:
      - at: 13s
        note:
          en: Each remaining replica now gets twice as many requests.
          ko: 남은 레플리카는 이제 요청을 두 배로 받습니다.
    expect: [{at: end, traffic: people, failed: 0}]
  - name: all at once
    set: [web.update-parallelism=6]
    steps:
      - at: 13s
        note:
          en: Nothing is broken. The update itself causes this outage.
          ko: 고장 난 것은 없습니다. 업데이트 자체가 서비스를 중단시킵니다.
    expect: [{at: end, traffic: people, failed: {at_least: 1}}]
