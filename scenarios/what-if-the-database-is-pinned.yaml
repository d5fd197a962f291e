version: 1
title: What if the node of the database is away for a minute?
description: |
  A local volume stays on its node. A database without a constraint is soon rescheduled to another
  node, where its volume is empty. A database constrained to its node is down for as long as the node
  is down, but keeps its data.

cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 2

choices:
  - {choice: node, of: db.1, nth: 1, is: worker1}

steps:
  - at: 1s
    run: docker service create --detach --name db --mount src=data,dst=/data redis
  - {at: 10s, crash: worker1}
  - {at: 70s, recover: worker1}

variants:
  - name: free to move
    expect: [{at: end, service: db, node: worker2, running: 1}]
  - name: pinned
    set: [db.constraint=node.hostname==worker1]
    expect: [{at: end, service: db, node: worker1, running: 1}]
