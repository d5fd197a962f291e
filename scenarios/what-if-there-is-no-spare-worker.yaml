version: 1
title: What if a worker dies, and the others are full?
question:
  en: >-
    Six tasks reserve 3 GiB each, on workers with 8 GiB. One worker dies. Do all six run again?
  ko: >-
    태스크 6개가 각각 워커의 8 GiB 중 3 GiB를 예약했고 워커 한 대가 꺼집니다. 6개 모두 다시
    실행될까요?
measure: [tasks, outage]
description:
  en: |
    A lost task needs a node with room for its reservation. Keep one worker more than the tasks
    fill.
  ko: >-
    잃은 태스크에는 예약량이 들어갈 노드가 필요합니다. 태스크가 채우는 것보다 워커를 한 대 더 두세요.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

traffic:
  - {name: people, to: 8080, nodes: [worker1, worker3], rate: 10, from: 5s, until: 45s}

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 6 --reserve-memory 3g --publish 8080:80 nginx
  - {at: 10s, crash: worker2}

variants:
  - name: 3 workers
    steps:
      - at: 21s
        note:
          en: 4 GiB are free in all, but a task needs 3 GiB on one worker.
          ko: 모두 합쳐 4 GiB가 남았지만, 태스크에는 한 워커의 3 GiB가 필요합니다.
    expect: [{at: end, service: web, pending: 2}]
  - name: 4 workers
    set: [add-worker=worker1]
    steps:
      - at: 26s
        note:
          en: The spare room is used up. No worker could take another task.
          ko: 여유 공간을 다 썼습니다. 이제 어느 워커도 태스크를 더 받을 수 없습니다.
    expect: [{at: end, service: web, serving: 6}]
