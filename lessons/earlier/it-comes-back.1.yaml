# https://github.com/moby/moby/issues/31439
version: 1
title: Gone for good
lesson:
  chapter: 1
  minutes: 3
  begins: 20s
  title: {ko: 완전히 없애기}
  idea:
    en: As long as a service exists, the swarm replaces every container that is missing.
    ko: 서비스가 있는 한, 스웜은 없어진 컨테이너를 계속 다시 만듭니다.
  task:
    en: "The service `web` is no longer needed. Remove it for good: in the end, there must be no service left in the swarm."
    ko: 서비스 `web`은 이제 필요 없습니다. 완전히 없애세요. 마지막에는 스웜에 서비스가 하나도 남아 있지 않아야 합니다.
  hints:
  - en: Removing the containers is not enough, because the swarm starts new ones for the service. `docker service ls` shows which services there are.
    ko: 컨테이너를 삭제하는 것으로는 부족합니다. 스웜이 서비스에 맞춰 새로 시작하기 때문입니다. 어떤 서비스가 있는지는 `docker service ls`에 나옵니다.
  - en: "`docker service rm` removes a service together with its containers."
    ko: "`docker service rm`은 서비스와 그 컨테이너를 함께 삭제합니다."
  solution: docker service rm web
  wrong: |
    docker rm -f $(docker ps -q)
    @swarm-worker1 docker rm -f $(docker ps -q)
    @swarm-worker2 docker rm -f $(docker ps -q)
  mistake:
    en: Learners remove the containers on each machine, as they would without a swarm. The service is still there, and a few seconds later so are three new containers.
    ko: 스웜이 없을 때처럼 서버마다 컨테이너를 삭제합니다. 서비스는 그대로 있으므로 몇 초 뒤 새 컨테이너 세 개가 실행됩니다.
  ask:
    question:
      en: The service `web` runs three tasks, and the container of one of them dies. How many tasks are running 30 seconds later?
      ko: 서비스 `web`이 태스크 세 개를 실행하고 있는데, 그중 하나의 컨테이너가 죽었습니다. 30초 뒤에는 태스크가 몇 개 실행되고 있을까요?
    answers:
    - text:
        en: Two
        ko: 두 개
      when: {at: 130s, service: web, running: 2}
    - text:
        en: "Three: the swarm has started a new one"
        ko: 세 개. 스웜이 하나를 새로 시작합니다
      when: {at: 130s, service: web, running: 3}
    - text:
        en: "None: the whole service has failed"
        ko: 하나도 없습니다. 서비스 전체가 실패합니다
      when: {at: 130s, service: web, running: 0}
    steps: []
cluster:
  managers: [{name: swarm-manager, address: 192.168.56.10}]
  workers:
  - {name: swarm-worker1, address: 192.168.56.11}
  - {name: swarm-worker2, address: 192.168.56.12}
steps:
- {at: 1s, run: "docker service create --detach --name web --replicas 3 nginx"}
- {at: 100s, kill: web.1}
until: 2m
expect:
- at: end
  service: web
  exists: false
  goal:
    en: The service `web` is gone
    ko: 서비스 `web`이 없어짐
  why:
    en: There is still a service in the swarm; `docker service ls` shows it. While it exists, the swarm replaces containers that you remove. A service with 0 replicas still exists, too.
    ko: 스웜에 아직 서비스가 있습니다. `docker service ls`에 나옵니다. 서비스가 있으면 컨테이너를 삭제해도 다시 만들어지고, 레플리카를 0개로 줄여도 서비스는 남아 있습니다.
