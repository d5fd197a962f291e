# https://github.com/moby/moby/issues/28234
version: 1
title: The first service
lesson:
  chapter: 1
  minutes: 3
  begins: 1s
  title: {ko: 첫 번째 서비스}
  idea:
    en: You say how many replicas you want; the swarm decides which machines run them.
    ko: 원하는 레플리카 수만 정하면, 어느 서버에서 실행할지는 스웜이 정합니다.
  task:
    en: Three machines work together as a swarm. Let it run the image `nginx` as the service `web`; a service is a set of containers that the swarm starts and looks after. In the end, `web` must have two running replicas, which are identical containers.
    ko: 서버 세 대가 하나의 스웜으로 함께 동작합니다. 이 스웜에서 `nginx` 이미지를 서비스 `web`으로 실행하세요. 서비스는 스웜이 시작하고 관리하는 컨테이너 묶음입니다. 마지막에는 `web`의 레플리카, 즉 똑같은 컨테이너가 두 개 실행되고 있어야 합니다.
  hints:
  - en: "`docker run` starts a container on one machine only. For the whole swarm there is `docker service`; `docker service --help` lists its commands."
    ko: "`docker run`은 서버 한 대에서만 컨테이너를 실행합니다. 스웜 전체에는 `docker service`를 씁니다. `docker service --help`에 명령 목록이 나옵니다."
  - en: "`docker service create` is written much like `docker run`: `--name` for the name, `--replicas` for the number, and the image at the end."
    ko: "`docker service create`는 `docker run`과 비슷하게 씁니다. `--name`에 이름을, `--replicas`에 개수를 쓰고 이미지는 맨 끝에 씁니다."
  solution: docker service create --name web --replicas 2 nginx
  also:
  - |
    docker service create --detach --name web nginx
    docker service scale web=2
  wrong: docker run -d --name web nginx
  mistake:
    en: "`docker run` is the command that learners already know. Its container belongs to one machine. The swarm does not know it, so it neither adds a second one nor replaces it when it stops."
    ko: 학습자가 이미 아는 `docker run`을 씁니다. 이렇게 실행한 컨테이너는 서버 한 대에만 속합니다. 스웜은 이 컨테이너를 모르므로 하나 더 늘려 주지도, 멈췄을 때 대체해 주지도 않습니다.
cluster:
  managers: [{name: swarm-manager, address: 192.168.56.10}]
  workers:
  - {name: swarm-worker1, address: 192.168.56.11}
  - {name: swarm-worker2, address: 192.168.56.12}
steps: []
until: 1m
expect:
- at: end
  service: web
  running: 2
  goal:
    en: "`web` runs two replicas"
    ko: "`web`의 레플리카 두 개가 실행됨"
  why:
    en: "`web` does not have two running replicas. `docker service ls` lists the services of the swarm; for `web`, the column REPLICAS should read 2/2. A container from `docker run` does not count."
    ko: "`web`의 레플리카가 두 개 실행되고 있지 않습니다. `docker service ls`에 스웜의 서비스가 나오고, `web`의 REPLICAS가 2/2여야 합니다. `docker run`으로 실행한 컨테이너는 세지 않습니다."
