# Needs one node of a zone to be noticed before the other, which then gets the replacement.
title: The only restart goes to a node that is dead too
cluster:
  managers: [{name: m, availability: drain}]
  workers: [{name: a, count: 2, labels: {zone: a}}, {name: b1, labels: {zone: b}}]
operations: {only: [outage zone=a]}
steps:
- {at: 1s, run: docker service create -d --name app --restart-max-attempts 1 --restart-delay 1s nginx}
- {at: 2s, run: docker service create -d --name other --constraint node.labels.zone==b nginx}
expect:
- {at: end, service: app, serving: 1}
