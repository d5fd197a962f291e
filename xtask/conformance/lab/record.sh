#!/bin/bash
# Builds a guest without a network device, and records random runs in it. README.md has the details.
set -euo pipefail
[ $# = 4 ] || { echo "usage: record.sh FIRST_SEED LAST_SEED DOCKER_FOLDER WORK_FOLDER" >&2; exit 2; }
here=$(dirname "$(realpath "$0")") binaries=$(realpath "$3")
mkdir -p "$4/share/bin"
cd "$4"

if [ ! -d root ]; then
    mmdebstrap --variant=essential \
        --include=docker.io,crun,busybox-static,iproute2,kmod,procps,python3,mount,apt trixie root
fi
if [ ! -f vmlinuz ]; then
    apt=(-o "Dir=$PWD/root" -o "Dir::State::status=$PWD/root/var/lib/dpkg/status" -o Dir::Etc::trustedparts=/etc/apt/trusted.gpg.d)
    apt-get "${apt[@]}" update
    apt-get "${apt[@]}" download "$(apt-cache "${apt[@]}" depends linux-image-amd64 | awk '/Depends: linux-image/ {print $2}')"
    dpkg-deb -x linux-image*.deb kernel
    version=$(ls kernel/usr/lib/modules)
    # The guest lives in memory, so it gets only the modules that it may need.
    (cd kernel && tar c --ignore-failed-read "usr/lib/modules/$version"/{modules.*,kernel/{lib,crypto,fs/{9p,netfs,overlayfs}}} \
        "usr/lib/modules/$version"/kernel/{net/{9p,netfilter,ipv4,ipv6,bridge,802,llc,xfrm},drivers/{virtio,net/{veth*,vxlan,dummy*}}}) |
        tar x -C root
    find root/usr/lib/modules -name '*.xz' -exec unxz {} +
    chroot root depmod "$version"
    cp kernel/boot/vmlinuz* vmlinuz
    rm -rf kernel root/var/lib/apt/lists/* root/var/cache/apt/*
fi
install "$here/init.sh" root/init
(cd root && find . | usr/bin/busybox cpio -o -H newc) > initrd

cp "$here"/*.py "$here/node.sh" share
cp "$binaries"/{docker,dockerd,docker-proxy} share/bin
echo 'int main(void) { return 0; }' | gcc -xc - -static -s -o share/bin/iptables
rm -f share/finished

# The clock counts instructions and skips idle time, so the load of the host does not enter the recorded times.
speedups="mitigations=off norandmaps nokaslr init_on_alloc=0 apparmor=0 audit=0 nowatchdog cryptomgr.notests transparent_hugepage=never"
qemu-system-x86_64 -accel tcg,tb-size=1024 -icount shift=0,sleep=off -rtc clock=vm -cpu qemu64 -smp 1 -m 4096 \
    -nic none -display none -vga none -monitor none -serial stdio -no-reboot -kernel vmlinuz -initrd initrd \
    -append "console=ttyS0 quiet panic=1 tsc=reliable $speedups FIRST=$1 LAST=$2" \
    -virtfs local,path=share,mount_tag=share,security_model=none
[ -f share/finished ]
