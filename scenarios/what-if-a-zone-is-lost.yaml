version: 1
title: What if a zone is lost?
question:
  en: >-
    Six replicas are spread over three zones. Zone a fails, and manager1 with it. Are the lost tasks
    replaced?
  ko: >-
    레플리카 6개가 존 세 곳에 분산되어 있습니다. manager1이 있는 a 존이 꺼집니다. 잃은
    태스크는 대체될까요?
measure: [tasks, quorum]
description:
  en: |
    Only a majority of the managers can replace tasks. With one manager in each zone, two of three
    remain.
  ko: >-
    태스크는 매니저의 과반수가 있어야 교체됩니다. 존마다 매니저를 하나씩 두면 셋 중 둘이 남습니다.

# With seed 1, a healthy worker is also marked as down, which is rare.
seed: 2

cluster:
  nodes:
    - {name: manager1, role: manager, availability: drain, labels: {zone: a}}
    - {name: worker-a, labels: {zone: a}}
    - {name: worker-b, labels: {zone: b}}
    - {name: worker-c, labels: {zone: c}}

traffic:
  - {name: people, to: 8080, nodes: [worker-b, worker-c], rate: 10, from: 5s, until: 2m}

steps:
  - at: 1s
    run: docker service create --detach --name web --replicas 6 --placement-pref spread=node.labels.zone --publish 8080:80 nginx
  - {at: 10s, crash: zone=a}

until: 2m

variants:
  - name: 1 manager
    steps:
      - at: 30s
        note:
          en: The workers serve on, but only a manager can replace a task.
          ko: 워커는 계속 응답하지만, 태스크는 매니저만 교체할 수 있습니다.
    expect: [{at: end, service: web, serving: 4}]
  - name: 3 managers
    set: [managers=3]
    steps:
      - at: 30s
        note:
          en: A new leader gives every node extra time to report.
          ko: 새 리더는 모든 노드에 보고할 시간을 더 줍니다.
    expect: [{at: end, service: web, serving: 6}]
