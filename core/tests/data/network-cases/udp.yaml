version: 1
title: Datagrams use UDP ports, stay with a task, and are not repeated
cluster: {managers: 1, workers: 2}
steps:
- {at: 1s, run: docker service create -d --name dns --mode global --constraint node.role==worker -p 53:53/udp -p 80:80 app}
- {at: 100s, block_data: manager1}
- {at: 102s, heal: network}
traffic:
- {name: spread, to: "manager1:53/udp", rate: 1, from: 20s, until: 30s}
- {name: socket, to: "manager1:53/udp", rate: 1, from: 40s, until: 50s, keep_alive: 1}
- {name: no-tcp, to: 53, rate: 1, from: 20s, until: 30s}
- {name: no-udp, to: 80/udp, rate: 1, from: 20s, until: 30s}
- {name: lost, to: "manager1:53/udp", rate: 1, from: 101s, until: 102s}
- {name: repeated, to: "manager1:80", rate: 1, from: 101s, until: 102s}
- {name: idle-socket, to: "manager1:53/udp", rate: 0.002, from: 200s, keep_alive: 1}
until: 800s
expect:
- {at: end, traffic: spread, node: worker1, ok: 5}
- {at: end, traffic: socket, node: worker2, ok: 10}
- {at: end, traffic: no-tcp, refused: 10}
- {at: end, traffic: no-udp, refused: 10}
- {at: end, traffic: lost, timed_out: 1}
- {at: end, traffic: repeated, ok: 1}
- {at: end, traffic: idle-socket, node: worker1, ok: 1, failed: 0}
