cluster:
  managers: 1
  workers: 2
  services:
  - Name: import
    Mode: {ReplicatedJob: {MaxConcurrent: 1, TotalCompletions: 1}}
    TaskTemplate: {ContainerSpec: {Image: "import:1"}}
  tasks:
    import:
    - {node: worker1, slot: 0, complete: true}
