# A rollback can use a node that has just rebooted, where a task may wait 30 s for its network. The node has no task.
images: {web: {warm_up: 8s}}
files:
  s.yml: |
    services:
      web:
        image: web
        healthcheck: {test: [CMD, "true"], interval: 5s}
        deploy:
          replicas: 2
          update_config: {order: start-first, delay: 30s, monitor: 20s, failure_action: rollback}
operations: {only: [update]}
expect:
- {always: {from: 1m}, service: s_web, serving: {at_least: 2}, tolerate: 35s}
cluster:
  managers: [{name: m, availability: drain}]
  workers: [{name: w, count: 3}]
steps:
- {at: 1s, run: docker stack deploy --detach -c s.yml s}
