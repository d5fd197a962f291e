# https://github.com/moby/moby/issues/41250
version: 1
title: Recover from losing the quorum
lesson:
  id: no-majority
  revision: 3
  chapter: 9
  chapter_title: {en: "Managers", ko: "매니저"}
  minutes: 6
  begins: 60s
  title: {ko: 과반수를 잃은 스웜}
  concept:
    en: Without a quorum, the managers cannot elect a leader, and Raft accepts no write. This protects a partitioned swarm from two leaders. The best fix is to bring managers back; the last resort is a new Raft group.
    ko: 쿼럼이 없으면 매니저들은 리더를 선출할 수 없고 Raft는 어떤 쓰기도 받지 않습니다. 네트워크가 나뉜 스웜에 리더가 둘 생기지 않게 하기 위해서입니다. 가장 좋은 해결책은 매니저를 되살리는 것이고, 마지막 수단은 새 Raft 그룹입니다.
  demo: raft
  captions:
  - en: See which manager leads, and whom each one reaches.
    ko: 어느 매니저가 리더이고 서로 연결되는지 봅니다.
  idea:
    en: Without a majority of managers everything keeps running, but nothing can be changed until a remaining manager forms a new cluster.
    ko: 매니저의 과반수를 잃으면 실행 중인 것은 계속 실행되지만, 남은 매니저로 새 클러스터를 만들 때까지 아무것도 바꿀 수 없습니다.
  explanation:
    en: With `--force-new-cluster`, a manager keeps its copy of the state and becomes the only member of a new Raft group. A worker that is slow to find it is marked as `Down`, and its tasks are replaced. One manager tolerates no failure, so add or promote two more. Before you promote a worker, check that no service depends on its role.
    ko: "`--force-new-cluster`를 쓰면 매니저는 자신의 상태 사본을 가지고 새 Raft 그룹의 유일한 구성원이 됩니다. 이 매니저를 늦게 찾은 워커는 `Down`으로 표시되고 태스크가 교체됩니다. 매니저 한 대로는 고장을 견딜 수 없으니 두 대를 추가하거나 승격하세요. 워커를 승격하기 전에는 그 역할을 조건으로 쓰는 서비스가 없는지 확인하세요."
  task:
    en: "Two of the three managers are lost for good; only `manager3` is left. The service `web` has four replicas. At the end, exactly six must answer, and until then at least four at every moment. Run your commands on `manager3`: in this simulator, `on manager3` takes you there."
    ko: 매니저 세 대 중 두 대를 영영 잃었고 `manager3`만 남았습니다. 서비스 `web`의 레플리카는 네 개입니다. 마지막에는 정확히 여섯 개가 응답해야 하고, 그동안에도 항상 네 개 이상 응답해야 합니다. 명령은 `manager3`에서 입력하세요. 이 시뮬레이터에서는 `on manager3`을 실행하면 그 서버로 옮겨 갑니다.
  closed: true
  free:
  - node manager1
  - node manager2
  - node * role
  - node manager3 availability
  - service web replicas
  hints:
  - en: Read what `docker node ls` says on `manager3`. It waits for more than half of the managers (the quorum), and the other two will not come back.
    ko: "`manager3`에서 `docker node ls`를 실행하고 메시지를 읽어 보세요. 매니저의 과반수(쿼럼)를 기다리고 있는데, 나머지 두 대는 돌아오지 않습니다."
  - en: "`manager3` still knows all services and nodes. `docker swarm init --help` lists an option that creates a new cluster from this state."
    ko: "`manager3`은 아직 모든 서비스와 노드를 알고 있습니다. `docker swarm init --help`에 이 상태에서 새 클러스터를 만드는 옵션이 나옵니다."
  - en: Run `docker swarm init --force-new-cluster` on `manager3`. Then scale `web` to six replicas.
    ko: "`manager3`에서 `docker swarm init --force-new-cluster`를 실행하세요. 그다음 `web`의 레플리카를 여섯 개로 늘리세요."
  solution: |
    @manager3 docker swarm init --force-new-cluster
    @manager3 docker service scale web=6
  wrong: "@manager3 docker service scale web=6"
  mistake:
    en: Learners scale `web` as usual. `manager3` refuses, because one of three managers is not a majority. Some then make it leave the swarm and create a new one, which knows nothing about `web`.
    ko: 평소처럼 `web`의 레플리카를 늘리려고 합니다. 세 대 중 한 대는 과반수가 아니므로 `manager3`이 거부합니다. 그러면 스웜을 떠나 새로 만들기도 하는데, 새 스웜은 `web`을 전혀 모릅니다.
  ask:
    question:
      en: Two of three managers fail. How many of the four replicas of `web` answer one minute later?
      ko: 매니저 세 대 중 두 대가 고장 납니다. 1분 뒤에 `web`의 레플리카 네 개 중 몇 개가 응답할까요?
    because:
      en: The tasks run on workers, which keep them running with or without managers. Only changes need a quorum.
      ko: 태스크는 워커에서 실행되고, 워커는 매니저가 없어도 태스크를 계속 실행합니다. 쿼럼은 변경할 때만 필요합니다.
    answers:
    - text:
        en: All four
        ko: 네 개 모두
      when: {at: 80s, service: web, serving: 4}
    - text:
        en: Some of them
        ko: 일부만
      when: {at: 80s, service: web, serving: {at_least: 1, at_most: 3}}
    - text:
        en: None
        ko: 하나도 없습니다
      when: {at: 80s, service: web, serving: 0}
cluster:
  managers: [{name: manager, count: 3, availability: drain}]
  workers: 2
steps:
- {at: 1s, run: "docker service create --detach --name web --replicas 4 nginx"}
- {at: 20s, crash: manager1}
- {at: 20s, crash: manager2}
until: 4m
expect:
- at: end
  service: web
  serving: 6
  desired: 6
  goal:
    en: Six replicas answer at the end
    ko: 마지막에 레플리카 여섯 개가 응답함
  why:
    en: At the end, exactly six replicas of `web` must answer. As long as `docker node ls` reports an error on `manager3`, the swarm accepts no changes.
    ko: 마지막에 응답하는 `web`의 레플리카가 정확히 여섯 개가 아닙니다. `manager3`에서 `docker node ls`가 오류를 내는 동안에는 스웜이 변경을 받아들이지 않습니다.
- always: {from: 30s}
  service: web
  serving: {at_least: 4}
  goal:
    en: At least four answer at all times
    ko: 항상 네 개 이상 응답함
  why:
    en: At some point, fewer than four replicas of `web` answer. They keep running without a majority of managers, so there is no need to stop or replace them.
    ko: 응답하는 `web`의 레플리카가 네 개보다 적은 때가 있습니다. 레플리카는 매니저의 과반수가 없어도 계속 실행되므로 멈추거나 교체할 필요가 없습니다.
- at: end
  quorum: true
  goal:
    en: The swarm still works
    ko: 스웜이 계속 동작함
  why:
    en: The swarm needs a leader, and a majority of its managers. `docker node ls` shows the managers under MANAGER STATUS.
    ko: 스웜에는 리더와 과반수의 매니저가 있어야 합니다. 매니저는 `docker node ls`의 MANAGER STATUS에 나옵니다.
