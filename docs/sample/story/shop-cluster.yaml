title: The shop
cluster:
  managers: [{name: manager, count: 3, availability: drain}]
  workers: [{name: w, count: 2}]
environment: {STACK: shop.yml}
steps:
  - run: docker stack deploy --detach -c $STACK shop
expect:
  - {always: {from: 10s}, service: shop_web, serving: {at_least: 1}}
