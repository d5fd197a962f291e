version: 1
title: IPv6 is refused with a reason
cluster: {managers: 1}
files:
  a.yml: "{services: {web: {image: nginx}}, networks: {default: {ipam: {config: [{subnet: 'fd00::/64'}]}}}}"
expect:
- {at: 1s, output_of: "docker network create -d overlay --ipv6 n", contains: IPv6 is not simulated}
- {at: 1s, output_of: "docker network create --subnet fd00::/64 --gateway fd00::1 n", contains: IPv6 is not simulated}
- {at: 1s, output_of: "docker stack deploy -c a.yml s", contains: IPv6 is not simulated}
- {at: 1s, output_of: "docker swarm init --force-new-cluster --advertise-addr fd00::1", contains: IPv6 is not simulated}
- {at: 1s, output_of: "curl 'http://[::1]:8080/'", contains: IPv6 is not simulated}
- {at: 1s, output_of: "ping -6 manager1", contains: IPv6 is not simulated}
- at: 1s
  output_of: >-
    curl --unix-socket /var/run/docker.sock -H 'Content-Type: application/json'
    -d '{"Name": "n", "EnableIPv6": true}' http://localhost/networks/create
  contains: IPv6 is not simulated
