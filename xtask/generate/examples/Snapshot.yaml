cluster:
  managers: 1
  workers: 2
  services:
  - Name: web
    Mode: {Replicated: {Replicas: 1}}
    TaskTemplate: {ContainerSpec: {Image: "web:2"}}
  tasks: {}
  snapshot:
    taken_at: 2026-01-31T09:00:00Z
    changed_at: 2026-01-30T17:12:00Z
    autolock: true
    address_pools: [10.99.0.0/16]
    subnet_size: 24
    data_path_port: 7789
    tags: {"web:1": "sha256:1111111111111111111111111111111111111111111111111111111111111111"}
    unresolved: ["web:2"]
    nodes: {worker1: {id: k3v0d8n1x7q2m5z9c4b6r1t8w}}
    services: {web: {update: completed}}
    unread: [secrets]
    left_out: [a plugin service]
