title: The shop in two zones
cluster:
  managers: [{name: manager, availability: drain}]
  workers:
    - {name: a, count: 2, labels: {zone: a}}
    - {name: b, count: 4, labels: {zone: b}}
steps:
  - run: docker stack deploy --detach -c shop-fixed.yml shop
operations: {only: [outage]}
expect:
  - {always: {from: 10s}, service: shop_web, serving: {at_least: 1}}
