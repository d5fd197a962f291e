#!/bin/bash
# The first process of the guest. The kernel passes FIRST and LAST, and /share is the only way out.
set -e
[ $$ = 1 ] || { echo "init.sh runs only in the guest: use record.sh" >&2; exit 2; }
export PATH=/usr/local/bin:/usr/sbin:/usr/bin

# A container cannot pivot away from the initial file system, so the root has to be a mount of its own.
if [ -z "${MOVED:-}" ]; then
    mount --bind / /mnt
    cd /mnt
    busybox mount --move . /
    MOVED=1 exec chroot . /init
fi
trap 'busybox poweroff -f' EXIT

mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t devtmpfs devtmpfs /dev
mkdir -p /dev/pts /dev/shm /share /lab
ln -s /proc/self/fd /dev/fd
mount -t devpts devpts /dev/pts
mount -t cgroup2 cgroup2 /sys/fs/cgroup
mount -t tmpfs tmpfs /run
mount -t tmpfs tmpfs /lab
modprobe -a virtio_pci 9pnet_virtio 9p overlay veth bridge br_netfilter vxlan ip_vs ip_vs_rr nf_conntrack_netlink xfrm_user
mount -t 9p -o trans=virtio,version=9p2000.L,msize=512000 share /share
# This includes an `iptables` that does nothing: no traffic is recorded, and the rules cost much time.
install /share/bin/* /usr/local/bin
# On a read-only mount, crun does not copy itself for each container.
mount --bind -o ro /usr/bin/crun /usr/bin/crun

echo 'nameserver 127.0.0.1' > /etc/resolv.conf
sysctl -qw net.ipv4.ip_forward=1
# Partitioned machines are moved to the second bridge.
printf '%s\n' "link set lo up" "link add br0 up address 02:00:00:00:00:01 type bridge" "addr add 10.99.0.1/24 dev br0" \
    "link add br1 up type bridge" | ip -batch -

mkdir -p /lab/image/bin /lab/home
cp /usr/bin/busybox /lab/image/bin
for program in sh sleep true false; do ln -s busybox "/lab/image/bin/$program"; done
tar cf /lab/image.tar -C /lab/image .

python3 -B /share/record.py "$FIRST" "$LAST"
touch /share/finished
