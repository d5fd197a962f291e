# Needs an update whose first new task goes to the other zone.
title: An update moves both replicas into one zone
cluster:
  managers: [{name: m, availability: drain}]
  workers: [{name: a1, labels: {zone: a}}, {name: b, count: 2, labels: {zone: b}}]
choices: [{choice: node, of: web.1, nth: 1, is: a1}]
operations: {only: [update]}
steps:
- {at: 1s, run: docker service create -d --name web --replicas 2 nginx}
expect:
- {at: end, service: web, per: zone, distinct: {at_least: 2}}
