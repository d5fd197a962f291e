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
        tasks:
        - slot: 1
          node: worker1
          state: failed
          desired: shutdown
          spec: 0
          error: "task: non-zero exit (1)"
          exit_code: 1
          expired: true
