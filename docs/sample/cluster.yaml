# The cluster of the manual's examples. `swarmlab import` writes such a file for yours.
version: 1
cluster:
  managers: [{count: 3, availability: drain}]
  workers: [{count: 3, memory: 4GiB}]
steps:
  - {at: 0s, run: docker stack deploy -c shop.yml shop}
