# The next version of shop.yml: a newer image, and a volume with another name.
services:
  web:
    image: nginx:1.27
    ports: ["80:80"]
    deploy:
      replicas: 3
      resources: {reservations: {memory: 2G}}
  db:
    image: redis:7
    volumes: ["db:/data"]
    deploy:
      placement: {constraints: [node.hostname == worker1]}
volumes:
  db:
