# The stack that runs in cluster.yaml.
services:
  web:
    image: nginx:1.25
    ports: ["80:80"]
    deploy:
      replicas: 3
      resources: {reservations: {memory: 2G}}
  db:
    image: redis:7
    volumes: ["data:/data"]
    deploy:
      placement: {constraints: [node.hostname == worker1]}
volumes:
  data:
