version: 1
title: What if the new image crashes?
description: |
  By default, an update pauses at the first failed task and leaves that replica broken. It can also
  roll back automatically, or continue and replace every working task with a broken one.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 3

images:
  shop:1: {}
  shop:2: {exits: {code: 1, after: 1s}}

steps:
  - at: 1s
    run: docker service create --detach --name shop --replicas 3 --update-delay 5s shop:1
  - at: 10s
    run: docker service update --detach --image shop:2 shop

until: 90s

variants:
  - name: pause
    expect: [{at: end, service: shop, update: paused}]
  - name: roll back
    set: [shop.update-failure-action=rollback]
    expect: [{at: end, service: shop, image: 'shop:1', running: 3}]
  - name: continue
    set: [shop.update-failure-action=continue]
    expect: [{at: end, service: shop, update: completed}]
