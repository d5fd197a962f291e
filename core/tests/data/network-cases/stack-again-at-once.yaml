version: 1
title: A stack is removed and deployed again at once
# moby/moby 29293, 31226; docker/for-linux 86, 531. The engine of the manager still has the network until its task has
# stopped; /networks lists it (moby daemon/server/router/network/network_routes.go, getNetworksList) with the labels of
# the stack (networkCreateRequest), so docker does not create it (cli/command/stack/deploy_composefile.go,
# createNetworks), and the swarm does not know it (daemon/cluster/networks.go, populateNetworkID).
cluster: {managers: 1}
files:
  a.yml: "services: {web: {image: nginx}}"
steps:
- {at: 1s, run: docker stack deploy -c a.yml s}
- {at: 20s, run: docker stack rm s}
expect:
- {at: 21s, output_of: docker stack deploy -c a.yml s, contains: network s_default not found, exit_code: 1}
- {at: 21s, output_of: docker network ls, contains: s_default}
- {at: 21s, output_of: docker network create -d overlay s_default, contains: already exists}
- {at: 21s, output_of: docker stack rm s, contains: Failed to remove network, exit_code: 1}
- {at: 30s, output_of: docker stack deploy -c a.yml s, contains: Creating network s_default, exit_code: 0}
until: 40s
