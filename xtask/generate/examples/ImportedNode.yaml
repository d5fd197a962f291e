cluster:
  managers: 1
  workers: 2
  snapshot:
    nodes:
      worker2: {id: k3v0d8n1x7q2m5z9c4b6r1t8w, hostname: worker1, state: down}
steps:
- {at: 0s, crash: worker2}
