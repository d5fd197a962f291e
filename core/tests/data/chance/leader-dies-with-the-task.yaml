# Needs the task on the leader, a slow election and a long wait for the lost node.
title: A task on the leader has 50 seconds to come back
cluster:
  managers: [{name: m, count: 3}]
operations: {only: [outage]}
steps:
- {at: 1s, run: docker service create -d --name db nginx}
expect:
- {always: {from: 10s}, service: db, serving: {at_least: 1}, tolerate: 50s}
