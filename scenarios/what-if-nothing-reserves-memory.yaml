version: 1
title: What if a node dies, and nothing reserves memory?
question:
  en: >-
    Each of two workers has 2 GiB. db needs 1300 MiB on one, and web needs 900 MiB on the other,
    which loses power. Does db stay up?
  ko: >-
    워커 두 대에 각각 2 GiB가 있습니다. 한 대에서는 db가 1300 MiB를, 다른 한 대에서는 web이 900 MiB를
    쓰는데, web의 워커가 꺼집니다. db는 계속 동작할까요?
measure: ['outage:db', 'outage:web']
description:
  en: |
    Without reservations, the scheduler overfills a node, and the kernel kills db. With them, web
    waits for room.
  ko: >-
    예약이 없으면 노드가 넘치고 커널이 db를 강제 종료합니다. 예약이 있으면 web이 자리를 기다립니다.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: [{count: 2, memory: 2GiB}]

images:
  db:1: {memory: 1300MiB}
  web:1: {memory: 900MiB}

choices:
  - {choice: node, of: db.1, nth: 1, is: worker1}

traffic:
  - {name: clients of db, to: 5432, nodes: [worker1], rate: 10, from: 5s, until: 60s}

steps:
  - at: 1s
    run: docker service create --detach --name db --publish 5432:5432 db:1
  - at: 2s
    run: docker service create --detach --name web web:1
  - {at: 10s, crash: "node-of:web.1"}

until: 60s

variants:
  - name: no reservations
    steps:
      - at: 35s
        note:
          en: Together, db and web do not fit. The kernel kills the larger one, again and again.
          ko: db와 web은 함께 들어가지 못합니다. 커널은 더 큰 쪽을 계속 종료시킵니다.
    expect: [{at: end, service: web, serving: 1}]
  - name: reservations
    set: [db.reserve-memory=1300M, web.reserve-memory=900M]
    steps:
      - at: 35s
        note:
          en: The failure stays with the service whose node has died.
          ko: 장애가 노드를 잃은 서비스에서 그칩니다.
    expect:
      - {always: {from: 5s}, service: db, serving: 1}
      - {at: end, service: web, pending: 1}
