version: 1
title: What if the new version runs, but answers nobody?
question:
  en: >-
    The new version listens on the wrong port, and a failed update is set to roll back. Do requests
    fail?
  ko: >-
    새 버전은 엉뚱한 포트에서 연결을 받고, 업데이트는 실패하면 롤백됩니다. 요청이 실패할까요?
measure: [requests, update]
description:
  en: |
    Swarm trusts any process that runs. Only a health check notices that it answers nobody, and
    starts the rollback.
  ko: >-
    스웜은 실행 중인 프로세스를 정상으로 봅니다. 응답이 없다는 것은 헬스 체크만 알아채고 롤백을
    일으킵니다.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

images:
  api:1: {port: 80, health: {passes_after: 2s}}
  api:2: {port: 3000, health: {never_passes: true}}

traffic:
  - {name: people, to: 8080, nodes: [worker1, worker2, worker3], rate: 10, from: 10s, until: 60s}

steps:
  - at: 1s
    run: >-
      docker service create --detach --name api --replicas 3 --publish 8080:80 --health-interval 2s
      --update-failure-action rollback --update-order start-first api:1
  - at: 15s
    run: docker service update --detach --image api:2 api

variants:
  - name: no health check
    set: [api.health-check=off]
    steps:
      - at: 20s
        note:
          en: The new processes run, so Swarm sees no reason to roll back.
          ko: 새 프로세스가 실행 중이므로 스웜은 롤백할 이유를 찾지 못합니다.
    expect: [{at: end, traffic: people, failed: {at_least: 300}}]
  - name: health check
    steps:
      - at: 20s
        note:
          en: The new api.1 gets no requests, and the old one still serves.
          ko: 새 api.1은 요청을 받지 않고, 이전 태스크가 계속 응답합니다.
    expect: [{at: end, traffic: people, failed: 0}]
