version: 1
title: IPVS forgets a connection after 900 s without a packet
cluster: {managers: 1}
images: {slow: {service_time: 1000s}}
steps:
- {at: 1s, run: docker network create -d overlay n}
- {run: docker service create -d --name vip --network n -p 8080:80 nginx}
- {run: "docker service create -d --name rr --network n --endpoint-mode dnsrr -p mode=host,target=80,published=8081 nginx"}
- {run: docker service create -d --name slow -p 8082:80 slow}
traffic:
- {name: mesh, to: 8080, rate: 0.001, from: 20s, keep_alive: 1}
- {name: vip, to: vip, on: manager1, rate: 0.001, from: 20s, keep_alive: 1}
- {name: often, to: 8080, rate: 0.002, from: 20s, keep_alive: 1}
- {name: pool, to: 8080, rate: 0.002, from: 20s, keep_alive: 2}
- {name: probes, to: 8080, rate: 0.001, from: 20s, keep_alive: 1, tcp_keepalive: 600s}
- {name: rare-probes, to: 8080, rate: 0.001, from: 20s, keep_alive: 1, tcp_keepalive: 2h}
- {name: dnsrr, to: rr, on: manager1, rate: 0.001, from: 20s, keep_alive: 1}
- {name: host, to: 8081, rate: 0.001, from: 20s, keep_alive: 1}
- {name: long-query, to: 8082, rate: 1, from: 20s, until: 21s, timeout: 1100s}
until: 2000s
expect:
- {at: end, traffic: mesh, ok: 1, reset: 1}
- {at: end, traffic: vip, ok: 1, reset: 1}
- {at: end, traffic: often, ok: 4}
- {at: end, traffic: pool, ok: 2, reset: 2}
- {at: end, traffic: probes, ok: 2}
- {at: end, traffic: rare-probes, reset: 1}
- {at: end, traffic: dnsrr, ok: 2}
- {at: end, traffic: host, ok: 2}
- {at: end, traffic: long-query, timed_out: 1}
