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
        previous_spec: 0
        update: paused
        ports: []
        as_sent: true
        unsure: [RestartPolicy]
        tasks: [{slot: 1, node: worker1, state: running, spec: 0}]
        failures: [{stage: run, after: 2s, exit_code: 1}]
