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
