title: One replica meets an update and a power loss
cluster:
  managers: [{name: manager1, availability: drain}]
  workers: 2
images:
  shop: {warm_up: 4s}
steps:
  - run: docker service create -d --name web -p 80:80 shop
  - {at: 10s, run: docker service update -d --force web}
  - {at: 30s, crash: worker1}
workloads: {web: keeps-nothing}
