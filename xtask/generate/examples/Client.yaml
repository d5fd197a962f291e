traffic:
- name: users
  to: "8080"
  host: shop.example.com
  path: /
  nodes: [worker1, worker2]
  check_every: 2s
  rate: 50
  arrivals: poisson
  from: 10s
  until: 1m
  timeout: 3s
  retries: 2
  retry_after: 200ms
- {name: backend, on: worker1, to: web, rate: 5, keep_alive: 4, tcp_keepalive: 10m, log: true}
- {name: old-client, on: worker2, to: web, rate: 5, remembers_name: 30s}
until: 2m
steps:
- run: docker network create -d overlay shop
- run: docker service create -d --name web --network shop -p 8080:80 nginx
