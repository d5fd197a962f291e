version: 1
title: What if two managers fail?
question:
  en: >-
    Two managers lose power. Do the others keep the quorum that they need to scale web from 2 to 6?
  ko: >-
    매니저 두 대가 꺼집니다. 남은 매니저는 web을 2개에서 6개로 늘리는 데 필요한 쿼럼을 유지할까요?
measure: [quorum, requests, tasks]
description:
  en: >-
    A change needs a majority of the managers, so four tolerate no more failures than three.
  ko: 변경에는 매니저의 과반수가 필요하므로, 네 대가 버티는 장애는 세 대와 같습니다.

cluster:
  managers: [{name: manager, count: 3, availability: drain}]
  workers: 2

traffic:
  - {name: people, to: 8080, nodes: [worker1, worker2], rate: 10, from: 8s, until: 2m}

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 2 --publish 8080:80 nginx
  - {at: 10s, crash: manager2}
  - {at: 10s, crash: manager3}
  - at: 40s
    run: docker service scale --detach web=6

until: 2m

expect:
  - {at: end, traffic: people, failed: 0}

variants:
  - name: 3 managers
    steps:
      - at: 30s
        note:
          en: The workers need no manager to answer requests.
          ko: 워커는 매니저 없이도 요청에 응답합니다.
    expect: [{at: end, quorum: false}]
  - name: 4 managers
    set: [managers=4]
    steps:
      - at: 40s
        note:
          en: Half is not a majority, so the fourth manager is no help.
          ko: 절반은 과반수가 아니므로 네 번째 매니저는 도움이 되지 않습니다.
    expect: [{at: end, quorum: false}]
  - name: 5 managers
    set: [managers=5]
    expect: [{at: end, service: web, running: 6}]
