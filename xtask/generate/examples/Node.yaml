cluster:
  nodes:
  - {name: boss, role: manager, availability: drain, address: 10.0.0.10}
  - name: worker
    count: 3
    cpus: 8
    memory: 16GiB
    platform: linux/aarch64
    labels: {zone: north}
    engine_labels: {disk: ssd}
    engine_version: 29.7.0
    image_store: containerd
    generic: {gpu: 2, card: [a, b]}
    plugins: [Volume/rexray]
    paths: [/srv/data]
    ports_taken: [80]
  - {name: spare, joined: false}
