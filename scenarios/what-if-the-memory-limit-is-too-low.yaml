version: 1
title: What if the memory limit is too low?
question:
  en: >-
    The process of web needs 300 MiB, and an update gives it a memory limit. Does the update end?
  ko: >-
    web의 프로세스는 300 MiB가 필요한데, 업데이트로 메모리 제한을 겁니다. 업데이트는 끝날까요?
measure: [update, tasks]
description:
  en: |
    The kernel kills a container that outgrows its limit. Swarm restarts it with the same limit,
    again and again.
  ko: >-
    제한을 넘는 컨테이너는 커널이 강제 종료합니다. 스웜은 같은 제한으로 계속 다시 시작할 뿐입니다.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

images:
  web:1: {memory: 300MiB}

traffic:
  - {name: people, to: 8080, nodes: [worker1, worker2, worker3], rate: 10, from: 5s, until: 50s}

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 3 --update-delay 5s --publish 8080:80 web:1

until: 50s

variants:
  - name: 256 MiB
    steps:
      - at: 10s
        run: docker service update --detach --limit-memory 256M web
      - at: 17s
        note:
          en: 300 MiB do not fit into 256, but the error does not mention memory.
          ko: 300 MiB는 256 MiB에 들어가지 않지만, 오류에는 메모리라는 말이 없습니다.
    expect: [{at: end, service: web, update: paused}]
  - name: 512 MiB
    steps:
      - at: 10s
        run: docker service update --detach --limit-memory 512M web
      - at: 17s
        note:
          en: A limit above what the process needs does no harm.
          ko: 프로세스에 필요한 양보다 큰 제한은 해가 없습니다.
    expect: [{at: end, service: web, update: completed, serving: 3}]
