# After the manager was cut off, the worker without the image can come back first and get both tasks. No mix of the
# earliest and latest timings has that order.
images: {app: {size: 300MB}}
expect:
- {always: {from: 1m}, service: web, serving: {at_least: 1}}
cluster:
  managers: [{name: m, availability: drain}]
  workers: [{name: w, count: 3}]
steps:
- {at: 1s, run: docker service create -d --name web --replicas 2 app}
