# https://github.com/docker/cli/issues/2235
version: 1
title: The file decides
lesson:
  chapter: 6
  minutes: 5
  begins: 20s
  title: {ko: 파일이 결정한다}
  idea:
    en: The next deployment restores what the stack file says, so change the file and not only the service.
    ko: 다음에 배포하면 스택 파일에 적힌 대로 돌아가므로, 서비스만 바꾸지 말고 파일을 고칩니다.
  task:
    en: The service `shop_web` runs two replicas and needs four. When the simulated clock shows 80 seconds, exactly four must be running, and still at the end. In between, at 90 seconds, a colleague deploys the file `shop.yml` again, as every evening.
    ko: 서비스 `shop_web`은 레플리카 두 개를 실행하고 있는데 네 개가 필요합니다. 시뮬레이션 시각이 80초일 때 정확히 네 개가 실행되고 있어야 하고, 마지막에도 그래야 합니다. 그사이 90초에는 동료가 매일 저녁 하던 대로 `shop.yml` 파일을 다시 배포합니다.
  hints:
  - en: How many replicas will the swarm run after your colleague has deployed the file? `cat shop.yml` shows the number.
    ko: 동료가 파일을 배포하고 나면 스웜은 레플리카를 몇 개 실행할까요? `cat shop.yml`을 실행하면 개수가 나옵니다.
  - en: "Change the number in `shop.yml`, and then deploy the file yourself: `docker stack deploy -c shop.yml shop`."
    ko: "`shop.yml`의 개수를 고친 다음 직접 배포하세요: `docker stack deploy -c shop.yml shop`."
  - en: 'This writes the file with the new number: `echo "services: {web: {image: nginx, deploy: {replicas: 4}}}" > shop.yml`.'
    ko: '개수를 바꾼 파일은 이렇게 씁니다: `echo "services: {web: {image: nginx, deploy: {replicas: 4}}}" > shop.yml`.'
  solution: |
    echo "services: {web: {image: nginx, deploy: {replicas: 4}}}" > shop.yml
    docker stack deploy -c shop.yml shop
  wrong: docker service scale shop_web=4
  mistake:
    en: Learners scale the service and leave the file as it is. That looks right until the evening, when the deployment brings back the two replicas of the file.
    ko: 서비스의 레플리카만 늘리고 파일은 그대로 둡니다. 저녁까지는 잘된 것처럼 보이지만, 배포하면 파일에 적힌 두 개로 돌아갑니다.
  ask:
    question:
      en: You scale `shop_web` to four replicas by hand. Then your colleague deploys the file, which says two. How many replicas are running afterwards?
      ko: "`shop_web`의 레플리카를 직접 네 개로 늘렸습니다. 그다음 동료가 두 개라고 적힌 파일을 배포합니다. 그 뒤에는 레플리카가 몇 개 실행되고 있을까요?"
    answers:
    - text:
        en: "Four: the file has not changed, so nothing happens"
        ko: 네 개. 파일이 바뀌지 않았으므로 아무 일도 없습니다
      when: {at: 110s, service: shop_web, running: 4}
    - text:
        en: "Two: the file decides"
        ko: 두 개. 파일이 결정합니다
      when: {at: 110s, service: shop_web, running: 2}
    steps:
    - {at: 30s, run: docker service scale --detach shop_web=4}
cluster:
  managers: [{name: swarm-manager, address: 192.168.56.10}]
  workers:
  - {name: swarm-worker1, address: 192.168.56.11}
  - {name: swarm-worker2, address: 192.168.56.12}
files:
  shop.yml: |
    services: {web: {image: nginx, deploy: {replicas: 2}}}
steps:
- {at: 1s, run: docker stack deploy --detach -c shop.yml shop}
- {at: 90s, run: docker stack deploy --detach -c shop.yml shop}
until: 2m
expect:
- at: 80s
  service: shop_web
  running: 4
  goal:
    en: Four replicas run at 80 seconds
    ko: 80초에 레플리카 네 개가 실행됨
  why:
    en: At 80 seconds, `shop_web` does not have exactly four running replicas. `docker service ls` shows the number; a changed file has no effect until it is deployed.
    ko: 80초에 실행 중인 `shop_web`의 레플리카가 정확히 네 개가 아닙니다. 개수는 `docker service ls`에 나옵니다. 파일을 고쳐도 배포하기 전에는 적용되지 않습니다.
- at: end
  service: shop_web
  running: 4
  goal:
    en: Four still run in the end
    ko: 마지막에도 네 개가 실행됨
  why:
    en: At the end, `shop_web` does not have exactly four running replicas. Your colleague's deployment brings back the number in the file; `cat shop.yml` shows it.
    ko: 마지막에 실행 중인 `shop_web`의 레플리카가 정확히 네 개가 아닙니다. 동료가 배포하면 파일에 적힌 개수로 돌아갑니다. 이 개수는 `cat shop.yml`로 볼 수 있습니다.
