cluster:
  managers: 1
  services:
  - Name: db
    TaskTemplate: {ContainerSpec: {Image: "postgres:16", Env: [POSTGRES_PASSWORD=placeholder-1]}}
  digests:
    salt: 5d41402a
    values: {placeholder-1: 7c4a8d09}
