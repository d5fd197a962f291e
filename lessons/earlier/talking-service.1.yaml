# https://github.com/moby/moby/issues/39366
version: 1
title: A service that keeps running
lesson:
  chapter: 1
  minutes: 7
  begins: 1s
  title: {ko: 계속 실행되는 서비스}
  idea:
    en: A container runs only as long as its command; when the command ends, the swarm starts a new task.
    ko: 컨테이너는 명령이 실행되는 동안만 살아 있고, 명령이 끝나면 스웜이 새 태스크를 시작합니다.
  task:
    en: Run the image `alpine:3` as the service `swarm-replicated` with two replicas. Each replica runs as a task, which is one container. Both tasks must print `Replicated Service` every three seconds. Within 44 seconds both must be running, and after that they must never stop.
    ko: "`alpine:3` 이미지를 서비스 `swarm-replicated`로 실행하고 레플리카는 두 개로 하세요. 레플리카 하나는 태스크 하나로 실행되고, 태스크 하나는 컨테이너 하나입니다. 두 태스크는 3초마다 `Replicated Service`를 출력해야 합니다. 둘 다 44초 안에 실행되어야 하고, 그 뒤로는 멈추지 않아야 합니다."
  hints:
  - en: A container ends when its command ends, and `alpine:3` has nothing to do by itself. As with `docker run`, you can write a command after the image.
    ko: 컨테이너는 명령이 끝나면 함께 끝나는데, `alpine:3` 이미지는 그대로 실행하면 할 일이 없습니다. `docker run`처럼 이미지 뒤에 실행할 명령을 쓸 수 있습니다.
  - en: 'A loop keeps the container busy: `while true; do ...; sleep 3; done`. With `sh -c "..."` the container runs such a line. `docker service logs swarm-replicated` shows what the tasks print.'
    ko: '반복문을 쓰면 명령이 끝나지 않습니다: `while true; do ...; sleep 3; done`. 컨테이너에서 이런 줄을 실행하려면 `sh -c "..."`로 감쌉니다. 태스크가 출력한 내용은 `docker service logs swarm-replicated`로 볼 수 있습니다.'
  - en: 'This is the end of the line, after `--name` and `--replicas`: `alpine:3 sh -c "while true; do echo ''Replicated Service''; sleep 3; done"`'
    ko: '`--name`과 `--replicas` 다음에 이렇게 쓰면 됩니다: `alpine:3 sh -c "while true; do echo ''Replicated Service''; sleep 3; done"`'
  solution: |
    docker service create --name swarm-replicated --replicas 2 alpine:3 /bin/ash -c "while true; do echo 'Replicated Service'; sleep 3; done"
    docker service ps swarm-replicated
    docker service logs swarm-replicated
  wrong: docker service create --detach --name swarm-replicated --replicas 2 alpine:3
  mistake:
    en: Learners give only the image, which was enough for `nginx`. `alpine:3` starts a shell that has nothing to read and ends at once, so the swarm starts new tasks again and again.
    ko: "`nginx`를 실행할 때처럼 이미지만 씁니다. `alpine:3` 이미지의 셸은 읽을 입력이 없어 바로 끝나고, 스웜은 새 태스크를 끝없이 다시 시작합니다."
cluster:
  managers: [{name: swarm-manager, address: 192.168.56.10}]
  workers:
  - {name: swarm-worker1, address: 192.168.56.11}
  - {name: swarm-worker2, address: 192.168.56.12}
steps: []
until: 1m
expect:
- always: {from: 45s}
  service: swarm-replicated
  running: 2
  goal:
    en: Two tasks keep running
    ko: 태스크 두 개가 계속 실행됨
  why:
    en: "`swarm-replicated` does not have two tasks that keep running. `docker service ps swarm-replicated` shows the state of each task; `Complete` means that its command has ended."
    ko: "`swarm-replicated`의 태스크 두 개가 계속 실행되지 않습니다. `docker service ps swarm-replicated`에 태스크별 상태가 나옵니다. `Complete`는 명령이 끝났다는 뜻입니다."
- at: end
  output_of: docker service logs --tail 1 swarm-replicated
  contains: Replicated Service
  goal:
    en: They print `Replicated Service`
    ko: "`Replicated Service`를 출력함"
  why:
    en: The tasks do not print `Replicated Service`. `docker service logs swarm-replicated` shows what they print.
    ko: 태스크가 `Replicated Service`를 출력하지 않습니다. 무엇을 출력하는지는 `docker service logs swarm-replicated`로 볼 수 있습니다.
