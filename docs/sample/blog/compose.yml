services:
  web:
    image: nginx:1.27
    ports: ["80:80"]
    environment:
      SITE: ${BLOG_HOST}
    deploy:
      replicas: 2
      restart_policy: {condition: on-failure, max_attempts: 1}
  db:
    image: postgres:16
    volumes: ["data:/var/lib/postgresql/data"]
  cache:
    image: redis:7
    volumes: ["cache:/data"]
    deploy:
      placement:
        constraints: [node.labels.cache == true]
volumes:
  data:
  cache:
