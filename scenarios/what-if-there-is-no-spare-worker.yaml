version: 1
title: What if a worker dies, and the others are full?
question:
  en: >-
    Six tasks reserve 3 GiB each, on workers with 8 GiB. One worker dies. Does web stay up, and do
    all six run again?
  ko: >-
    태스크 6개가 각각 워커의 8 GiB 중 3 GiB를 예약했고 워커 한 대가 꺼집니다. web은 계속
    동작하고, 6개 모두 다시 실행될까요?
measure: [outage, tasks]
description:
  en: |
    Each task reserves 3 of a worker's 8 GiB, so a worker has room for two. Three workers are enough for six
    tasks, until one of them fails.
  ko: >-
    태스크마다 워커의 8 GiB 중 3 GiB를 예약하므로 워커 하나에 둘이 들어갑니다. 태스크 여섯
    개에는 워커 세 대면 충분하지만, 한 대에 장애가 나면 모자랍니다.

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
