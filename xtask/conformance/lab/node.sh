#!/bin/bash
# node.sh NAME ADDRESS BRIDGE: powers a machine on, as a set of namespaces in the guest.
# Killing its first process is a power loss. A line written to /lab/NAME/start starts its engine again.
set -eu
name=$1 folder=/lab/$1

if [ $$ = 1 ]; then
    read -r outer_pid _ < /proc/self/stat
    echo "$outer_pid" > "$folder/init"
    mount -t proc proc /proc
    mount -t tmpfs tmpfs /run
    hostname "$name"
    export DOCKER_SERVICE_PREFER_OFFLINE_IMAGE=1 GOGC=400
    while :; do
        dockerd --data-root "$folder/data" -H "unix://$folder/sock" --storage-driver overlay2 --log-driver none \
            --add-runtime crun=/usr/bin/crun --default-runtime crun --ip6tables=false &
        read -r _ < "$folder/start"
    done
fi

address=$2 bridge=$3
mkdir -p "$folder"
[ -p "$folder/start" ] || mkfifo "$folder/start"
if [ -e "/run/netns/$name" ]; then
    ip link del "$name"
    ip netns del "$name"
fi
ip netns add "$name"
ip link add "$name" type veth peer name eth0 address "02:00:00:00:00:${address##*.}" netns "$name"
ip link set "$name" master "$bridge" up
printf '%s\n' "link set lo up" "addr add $address/24 dev eth0" "link set eth0 up" "route add default via 10.99.0.1" |
    ip -n "$name" -batch -
setsid nsenter --net="/run/netns/$name" unshare --uts --mount --pid --fork --propagation private \
    bash "$0" "$name" >> "$folder/log" 2>&1 < /dev/null &
