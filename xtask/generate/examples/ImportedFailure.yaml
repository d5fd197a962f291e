cluster:
  managers: 1
  workers: 2
  services:
  - Name: web
    Mode: {Replicated: {Replicas: 1}}
    TaskTemplate: {ContainerSpec: {Image: "web:2"}}
  tasks: {}
  snapshot:
    services:
      web:
        specs: [{TaskTemplate: {ContainerSpec: {Image: "web:1"}}}]
        failures:
        - {spec: 0, nodes: [worker1], stage: run, after: 2s, exit_code: 1, error: "task: non-zero exit (1)"}
