version: 1
title: A secret cannot be changed, so it is replaced
description: |
  Secrets and configs are immutable, so Docker refuses to redeploy a stack whose secret file has
  changed. Instead, create a new secret with a new name. `docker service update` mounts it at the same
  path as the old one, replacing one task at a time. The old secret can then be removed.

cluster: {managers: 1, workers: 2}

files:
  old.txt: swordfish
  new.txt: open sesame

steps:
  - at: 1s
    run: docker secret create key-1 old.txt
  - at: 2s
    run: >-
      docker service create --detach --name api --replicas 3 --update-delay 2s
      --secret source=key-1,target=key shop/api:1
  - at: 15s
    run: docker secret create key-1 new.txt
    fails: true
    note: A secret named key-1 already exists and cannot be overwritten.
  - at: 16s
    run: docker secret rm key-1
    fails: true
    note: key-1 cannot be removed while a service uses it.
  - at: 17s
    run: docker secret create key-2 new.txt
  - at: 18s
    run: docker service update --detach --secret-rm key-1 --secret-add source=key-2,target=key api
  - at: 60s
    run: docker secret rm key-1
  - at: 61s
    run: docker secret ls

expect:
  - {at: 14s, service: api, running: 3}
  - {at: 59s, service: api, running: 3}
  - at: 16s
    output_of: docker secret rm key-1
    exit_code: 1
    contains: "secret 'key-1' is in use by the following service: api"
  - {at: end, output_of: 'docker secret ls --format "{{.Name}}"', equals: key-2}
