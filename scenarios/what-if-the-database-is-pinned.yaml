version: 1
title: What if the node of the database is away for a minute?
question:
  en: >-
    db keeps its data in a volume on worker1, which is off for a minute. Does db come back with its
    data?
  ko: >-
    db의 데이터는 worker1의 볼륨에 있고, 이 노드가 1분 동안 꺼집니다. db는 데이터를 가지고
    돌아올까요?
measure: [data, outage]
description:
  en: |
    A volume stays on its node. A database that moves starts empty. A pinned one waits, and keeps
    its data.
  ko: >-
    볼륨은 자기 노드에 남습니다. 옮겨 간 데이터베이스는 비어 있고, 고정한 쪽은 기다리지만 데이터를
    지킵니다.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 2

choices:
  - {choice: node, of: db.1, nth: 1, is: worker1}

steps:
  - at: 1s
    run: docker service create --detach --name db --mount src=data,dst=/data redis
  - {at: 10s, crash: worker1}
  - {at: 70s, recover: worker1}

variants:
  - name: free to move
    steps:
      - at: 30s
        note:
          en: db looks healthy, but its volume on worker2 is new and empty.
          ko: db는 정상으로 보이지만, worker2의 볼륨은 새로 만들어져 비어 있습니다.
    expect: [{at: end, service: db, node: worker2, running: 1}]
  - name: pinned
    set: [db.constraint=node.hostname==worker1]
    steps:
      - at: 30s
        note:
          en: worker2 has room, but a constraint pins db to worker1.
          ko: worker2에 자리가 있지만, 제약 조건이 db를 worker1에 묶어 둡니다.
    expect: [{at: end, service: db, node: worker1, running: 1}]
