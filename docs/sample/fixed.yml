# next.yml, corrected: the volume keeps its name, and an update outlasts one failed task.
services:
  web:
    image: nginx:1.27
    ports: ["80:80"]
    deploy:
      replicas: 3
      update_config: {max_failure_ratio: 0.5}
      resources: {reservations: {memory: 2G}}
  db:
    image: redis:7
    volumes: ["data:/data"]
    deploy:
      placement: {constraints: [node.hostname == worker1]}
volumes:
  data:
