title: A rollback starts the old task first
cluster:
  managers: [{name: manager, count: 3, availability: drain}]
  workers: [{name: a-tiny, cpus: 1}, {name: w1, cpus: 2}, {name: w2, cpus: 2}]
files:
  shop.yml: |
    services:
      cron: {image: nginx, deploy: {resources: {reservations: {cpus: "1"}}}}
      web:
        image: nginx
        deploy:
          resources: {reservations: {cpus: "1.5"}}
          rollback_config: {order: start-first}
steps:
- {at: 1s, run: docker stack deploy -c shop.yml shop}
expect:
- {at: end, service: shop_web, pending: 0}
