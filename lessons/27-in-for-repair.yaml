# https://github.com/moby/moby/issues/32901
version: 1
title: Maintenance on a node
lesson:
  id: in-for-repair
  revision: 4
  chapter: 6
  chapter_title: {en: "Nodes come and go", ko: "노드가 떠나고 돌아올 때"}
  minutes: 7
  begins: 30s
  title: {ko: 노드 점검하기}
  concept:
    en: "The availability of a node tells the scheduler how to treat it: `active`, `pause` or `drain`. It says nothing about whether the node is up. If a node goes down unannounced, managers notice only after its heartbeats have been missing for some 15 seconds."
    ko: 노드의 가용성(`active`, `pause`, `drain`)은 스케줄러가 그 노드를 어떻게 다룰지 정합니다. 노드가 켜져 있는지와는 별개입니다. 노드가 예고 없이 꺼지면 매니저는 하트비트가 15초쯤 끊긴 뒤에야 알아챕니다.
  demo: |
    docker node ls
    docker service ps web
  captions:
  - en: Ask the manager for the nodes and their states.
    ko: 매니저에게 노드와 상태를 물어봅니다.
  - en: List the tasks of `web`, each with its node.
    ko: "`web`의 태스크와 각 태스크의 노드를 봅니다."
  idea:
    en: "`drain` stops the tasks of a node and has them replaced on other nodes, while `pause` only keeps new tasks away."
    ko: "`drain`은 노드의 태스크를 멈추고 다른 노드의 새 태스크로 교체하며, `pause`는 새 태스크만 막습니다."
  explanation:
    en: A node without tasks can be switched off without harm. Setting a drained node to `active` makes it a candidate for new tasks again, but brings no task back.
    ko: 태스크가 없는 노드는 꺼도 문제가 없습니다. 드레인한 노드를 `active`로 바꾸면 다시 배치 후보가 되지만 태스크가 돌아오지는 않습니다.
  task:
    en: When the simulated clock shows 90 seconds, `swarm-worker2` is shut down; at 2 minutes it starts again. No task may go down with it, and it must stay out of service until it is back. From 80 seconds to 2 minutes, at least three replicas of the service `web` must answer, and at least two at any other time. At the end, at 3 minutes, `swarm-worker2` must accept new tasks again. In this simulator, `tick 10s` lets 10 seconds pass.
    ko: 시뮬레이션 시각 90초에 `swarm-worker2`의 전원이 끊기고, 2분에 다시 들어옵니다. 노드와 함께 꺼지는 태스크가 있으면 안 되고, 노드는 다시 켜질 때까지 서비스에서 빠져 있어야 합니다. 80초부터 2분까지는 서비스 `web`의 레플리카가 세 개 이상 응답해야 하고, 다른 때에도 항상 두 개 이상 응답해야 합니다. 마지막인 3분에는 `swarm-worker2`가 다시 새 태스크를 받을 수 있어야 합니다. 이 시뮬레이터에서는 `tick 10s`를 실행하면 10초가 지나갑니다.
  closed: true
  free: [node swarm-worker2 availability]
  hints:
  - en: The task on `swarm-worker2` must be replaced on another node before it shuts down. Every node has an availability, which says whether it may run tasks; `docker node ls` shows it.
    ko: "`swarm-worker2`의 태스크는 전원이 끊기기 전에 다른 노드에서 실행되고 있어야 합니다. 노드마다 태스크를 실행해도 되는지 정하는 가용성(availability)이 있고, `docker node ls`에 나옵니다."
  - en: "`docker node update` changes it with `--availability`. The value `active` lets new tasks in, and `pause` keeps them out. `drain` also keeps them out, and replaces the running ones on other nodes."
    ko: "`docker node update`의 `--availability` 옵션으로 바꿉니다. `active`는 새 태스크를 받고, `pause`는 받지 않습니다. `drain`은 새 태스크를 받지 않을 뿐 아니라 실행 중인 태스크도 다른 노드에서 교체합니다."
  - en: Set `swarm-worker2` to `drain` now. Let time pass with `tick 100s`, until the node is back. Then set the node to `active`.
    ko: 지금 `swarm-worker2`를 `drain`으로 바꾸세요. `tick 100s`로 전원이 다시 들어올 때까지 시간을 보낸 다음 노드를 `active`로 바꾸세요.
  solution: |
    docker node update --availability drain swarm-worker2
    run until 130s
    docker node update --availability active swarm-worker2
  wrong: |
    docker node update --availability pause swarm-worker2
    run until 130s
    docker node update --availability active swarm-worker2
  mistake:
    en: Learners set the node to `pause`, which sounds right for a short break. It keeps new tasks away, but the running one stays on the node and goes down with it.
    ko: 노드를 `pause`로 바꿉니다. 잠깐 쉬게 한다는 말처럼 들리기 때문입니다. 새 태스크는 막지만, 실행 중이던 태스크는 그대로 남아 있다가 노드와 함께 꺼집니다.
  ask:
    question:
      en: One of the three replicas of `web` runs on `swarm-worker2`. That node is drained. How many replicas answer in the meantime?
      ko: "`web`의 레플리카 세 개 중 하나가 `swarm-worker2`에 있습니다. 이 노드를 드레인합니다. 그동안 레플리카가 몇 개 응답할까요?"
    because:
      en: Tasks never move. A drain shuts the old task down and creates a new one, in that order, whatever the update order of the service.
      ko: 태스크는 옮겨지지 않습니다. 드레인은 서비스의 업데이트 순서와 상관없이 이전 태스크를 먼저 종료하고 새 태스크를 만듭니다.
    answers:
    - text:
        en: "Always three: the new task starts first"
        ko: 계속 세 개. 새 태스크가 먼저 시작합니다
      when: {always: {from: 40s, to: 60s}, service: web, serving: 3}
    - text:
        en: "Only two for a moment: the old task stops first"
        ko: 잠깐 동안 두 개. 이전 태스크가 먼저 멈춥니다
      when: {eventually: 60s, service: web, serving: 2}
    steps:
    - {at: 40s, run: docker node update --availability drain swarm-worker2}
cluster:
  managers: [{name: swarm-manager, address: 192.168.56.10}]
  workers:
  - {name: swarm-worker1, address: 192.168.56.11}
  - {name: swarm-worker2, address: 192.168.56.12}
steps:
- {at: 1s, run: "docker service create --detach --name web --replicas 3 nginx"}
- {at: 90s, crash: swarm-worker2}
- {at: 120s, recover: swarm-worker2}
until: 3m
expect:
- always: {from: 80s, to: 120s}
  service: web
  serving: {at_least: 3}
  goal:
    en: Three replicas answer during the maintenance
    ko: 수리하는 동안 레플리카 세 개가 응답함
  why:
    en: Between 80 seconds and 2 minutes, three replicas of `web` must answer at all times. `docker service ps web` shows the node of each task; none may be on `swarm-worker2` when it shuts down.
    ko: 80초부터 2분까지 응답하는 `web`의 레플리카가 세 개보다 적은 때가 있습니다. `docker service ps web`에 태스크별 노드가 나옵니다. 전원이 끊길 때 `swarm-worker2`에는 태스크가 없어야 합니다.
- always: {from: begins}
  service: web
  serving: {at_least: 2}
  goal:
    en: At least two answer at all times
    ko: 항상 두 개 이상 응답함
  why:
    en: At some point, fewer than two replicas of `web` answer. `docker service ps web` shows the node and the state of each task.
    ko: 응답하는 `web`의 레플리카가 두 개보다 적은 때가 있습니다. `docker service ps web`에 태스크별 노드와 상태가 나옵니다.
- at: end
  node: swarm-worker2
  availability: active
  goal:
    en: The node accepts tasks at the end
    ko: 마지막에 노드가 태스크를 받을 수 있음
  why:
    en: At the end, `swarm-worker2` does not accept new tasks. In `docker node ls`, the column AVAILABILITY should read `Active` again once the node is back.
    ko: 마지막에 `swarm-worker2`가 새 태스크를 받지 않습니다. 전원이 다시 들어온 뒤에는 `docker node ls`의 AVAILABILITY가 다시 `Active`여야 합니다.
- at: 89s
  service: web
  node: swarm-worker2
  running: 0
  goal:
    en: No task goes down with the node
    ko: 노드와 함께 꺼지는 태스크가 없음
  why:
    en: "`swarm-worker2` must be empty when it is shut down. Requests to a task there would fail until the managers notice."
    ko: 전원이 끊길 때 `swarm-worker2`는 비어 있어야 합니다. 그곳의 태스크로 간 요청은 매니저가 알아챌 때까지 실패합니다.
- always: {from: 89s, to: 120s}
  node: swarm-worker2
  availability: drain
  goal:
    en: The node stays out of service until it is back
    ko: 노드가 다시 켜질 때까지 서비스에서 빠져 있음
  why:
    en: From its shutdown until it is back, `swarm-worker2` must stay out of service. Otherwise the scheduler could give a new task to a machine that is being repaired.
    ko: 전원이 끊길 때부터 다시 들어올 때까지 `swarm-worker2`는 서비스에서 빠져 있어야 합니다. 그러지 않으면 스케줄러가 점검 중인 서버에 새 태스크를 배치할 수 있습니다.
