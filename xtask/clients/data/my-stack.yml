version: '3.9'
services:
  web:
    image: nginx
    ports:
      - "8080:80"
    networks: [front]
    volumes: ["data:/data"]
    deploy:
      replicas: 2
      placement:
        constraints: [node.role == manager]
      restart_policy:
        condition: on-failure
      update_config:
        parallelism: 1
        delay: 10s
        max_failure_ratio: 0.3
      rollback_config:
        parallelism: 2
networks:
  front:
volumes:
  data:
