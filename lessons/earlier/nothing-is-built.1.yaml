# https://github.com/moby/moby/issues/29940
version: 1
title: The swarm builds nothing
lesson:
  chapter: 6
  minutes: 7
  begins: 1s
  title: {ko: 스웜은 이미지를 빌드하지 않는다}
  idea:
    en: Every node gets its images from a registry, so a stack file needs `image` instead of `build`.
    ko: 모든 노드가 레지스트리에서 이미지를 받으므로, 스택 파일에는 `build`가 아니라 `image`를 씁니다.
  task:
    en: The file `shop.yml` was made for Docker Compose, which builds the image by itself. Now the finished image is in a registry, a store for images, as `team/web:1`. Change the file and run it as the stack `shop`. At the end, `shop_web` must be running two replicas of this image.
    ko: "`shop.yml` 파일은 이미지를 직접 빌드하는 Docker Compose용으로 만든 것입니다. 지금은 완성된 이미지가 이미지 저장소인 레지스트리(registry)에 `team/web:1`로 올라가 있습니다. 파일을 고쳐서 스택 `shop`으로 실행하세요. 마지막에는 `shop_web`이 이 이미지로 레플리카 두 개를 실행하고 있어야 합니다."
  hints:
  - en: "`cat shop.yml` shows the file. Deploy it as it is with `docker stack deploy -c shop.yml shop`, and read the answer: what does Docker ignore, and what is missing?"
    ko: "`cat shop.yml`로 파일을 볼 수 있습니다. `docker stack deploy -c shop.yml shop`으로 그대로 배포하고 메시지를 읽어 보세요. Docker가 무시한 것은 무엇이고, 없다고 한 것은 무엇인가요?"
  - en: "In the file, `image: team/web:1` takes the place of `build: .`. You can write the file again with `echo` and `>`, as you would any other text file."
    ko: "파일에서 `build: .` 대신 `image: team/web:1`을 씁니다. 다른 텍스트 파일처럼 `echo`와 `>`로 파일을 다시 쓸 수 있습니다."
  - en: 'This writes the whole file on one line: `echo "services: {web: {image: ''team/web:1'', deploy: {replicas: 2}}}" > shop.yml`. Then deploy it again.'
    ko: '파일 전체를 한 줄로 쓰면 이렇습니다: `echo "services: {web: {image: ''team/web:1'', deploy: {replicas: 2}}}" > shop.yml`. 그다음 다시 배포하세요.'
  solution: |
    echo "services: {web: {image: 'team/web:1', deploy: {replicas: 2}}}" > shop.yml
    docker stack deploy -c shop.yml shop
  wrong: docker stack deploy -c shop.yml shop
  mistake:
    en: Learners deploy the file unchanged. Docker ignores `build`, and then there is no image to run. The file worked with Compose, so they look for the error in the swarm and not in the file.
    ko: 파일을 고치지 않고 배포합니다. Docker가 `build`를 무시하므로 실행할 이미지가 없습니다. Compose에서는 되던 파일이라 파일이 아니라 스웜에 문제가 있다고 생각하기 때문입니다.
cluster:
  managers: [{name: swarm-manager, address: 192.168.56.10}]
  workers:
  - {name: swarm-worker1, address: 192.168.56.11}
  - {name: swarm-worker2, address: 192.168.56.12}
files:
  shop.yml: |
    services:
      web:
        build: .
        deploy: {replicas: 2}
steps: []
until: 1m
expect:
- at: end
  service: shop_web
  running: 2
  goal:
    en: "`shop_web` runs two replicas"
    ko: "`shop_web`의 레플리카 두 개가 실행됨"
  why:
    en: "`shop_web` does not have exactly two running replicas. A swarm ignores `build` and needs the name of an image; `docker stack deploy` says what is missing in the file."
    ko: 실행 중인 `shop_web`의 레플리카가 정확히 두 개가 아닙니다. 스웜은 `build`를 무시하므로 이미지 이름이 필요합니다. 파일에 무엇이 없는지는 `docker stack deploy`의 메시지에 나옵니다.
