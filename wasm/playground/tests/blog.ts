/** A stack whose image and port the demo would refuse, and whose database can lose its data. */
export const BLOG = `# My blog
services:
  db:
    image: mariadb
    environment:
      MARIADB_ROOT_PASSWORD: example
    volumes:
      - data:/var/lib/mysql # keep this
  web:
    image: nginx:1.24-alpine
    ports: ["8081:80"]
volumes:
  data:
`;

/** A stack of five services with findings of every weight. */
export const SHOP = `services:
  proxy:
    image: traefik:v2.11
    command:
      - --providers.docker.swarmMode=true
      - --entrypoints.web.address=:80
    ports:
      - "80:80"
    volumes:
      - /var/run/docker.sock:/var/run/docker.sock:ro
    networks: [front]
    deploy:
      placement:
        constraints: [node.role == manager]
  api:
    image: registry.example.com/shop/api:1.4.2
    ports:
      - "8080:8080"
    networks: [front, back]
    depends_on: [db, cache]
    deploy:
      replicas: 3
      resources:
        reservations: {cpus: "0.25", memory: 256M}
      update_config:
        parallelism: 1
        delay: 10s
  worker:
    image: registry.example.com/shop/worker:1.4.2
    networks: [back]
    deploy:
      replicas: 2
      restart_policy:
        max_attempts: 3
  cache:
    image: redis:7
    networks: [back]
  db:
    image: postgres:16
    environment:
      POSTGRES_PASSWORD: example
    networks: [back]
    volumes:
      - dbdata:/var/lib/postgresql/data
networks:
  front:
  back:
volumes:
  dbdata:
`;
