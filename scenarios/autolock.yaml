version: 1
title: Locked managers
description: |
  With autolock, the Raft store on each manager's disk is encrypted with a key that is not stored on
  that disk. A running manager holds the key in memory. A restarted manager stays locked until someone
  runs `docker swarm unlock`. Its engine runs, but the other managers mark its node as down. Workers
  are never locked.

  A manager that was down while the key was rotated still needs the old key.

cluster:
  managers: 3
  workers: 1

steps:
  - at: 1s
    run: docker swarm update --autolock=true
  - at: 10s
    crash: manager2
  - at: 11s
    recover: manager2
    note: manager2 boots and waits for the unlock key.
  - at: 20s
    on: manager2
    run: docker node ls
    fails: true
  - at: 21s
    on: manager2
    run: docker swarm leave
    fails: true
  - at: 22s
    on: manager2
    run: echo SWMKEY-1-AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA | docker swarm unlock
    fails: true
  - at: 40s
    run: docker node ls
  - at: 41s
    on: manager2
    run: echo {unlock-key} | docker swarm unlock
  - at: 60s
    on: manager2
    run: docker node ls
  - at: 61s
    crash: manager3
  - at: 62s
    run: docker swarm unlock-key --rotate --quiet
  - at: 63s
    recover: manager3
  - at: 70s
    on: manager3
    run: echo {unlock-key} | docker swarm unlock
    fails: true
    note: manager3 was down during the rotation, so the new key does not unlock it.
  - at: 80s
    run: docker swarm update --autolock=false
  - at: 81s
    crash: worker1
  - at: 82s
    recover: worker1

expect:
  - at: 40s
    node: manager2
    state: down
    why: manager2 was not unlocked before its heartbeat timeout expired.
  - at: 60s
    node: manager2
    state: ready
  - at: end
    node: manager3
    state: down
    why: manager3 needs the old key, which was never entered.
  - at: end
    node: worker1
    state: ready
