timing:
  container_create: 450ms
  container_start: 400ms
  container_stop: 250ms
  heartbeat_period: 5s
  image_pull_bandwidth: 20MiB/s
  image_pull_latency: 1s
  network_latency: 2ms
  node_boot: 30s
