cluster:
  managers: 3
  workers:
  - {name: big, cpus: 16, memory: 64GiB}
  - {name: small, count: 4}
  nodes:
  - {name: spare, role: worker, joined: false}
  engine: 29.7.2
  image_store: containerd
  join_order: unknown
  shared_paths: [/mnt/nfs]
  task_history_limit: 3
  # What a real cluster had already, as `swarmlab import` writes it down.
  networks:
  - {Name: backend, Driver: overlay, Scope: swarm, Attachable: true}
  - {Name: ingress, Driver: overlay, Ingress: true, IPAM: {Config: [{Subnet: 10.255.0.0/16}]}}
  configs:
  - {Name: settings, Data: YTogMQo=}
  secrets:
  - {Name: password}
  services:
  - Name: web
    Mode: {Replicated: {Replicas: 2}}
    TaskTemplate: {ContainerSpec: {Image: "nginx:1.27", Env: [API_TOKEN=placeholder-1]}}
  tasks: {web: [small1, small2]}
  snapshot: {taken_at: 2026-01-31T09:00:00Z}
  digests: {salt: 5d41402a, values: {placeholder-1: 7c4a8d09}}
