#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# as-mac.sh COMMAND…: runs COMMAND as an ordinary user of an emulated Mac, in new namespaces. It needs root. MAC_DIRECTORY
# names a folder that emulation.ts has prepared.
set -e
if [ "$1" != --inside ]; then
  exec unshare --net --mount --uts sh "$0" --inside "$@"
fi
shift

# The loopback interface is lo0, and has only 127.0.0.1. The other interface leads nowhere.
ip link set lo name lo0
ip link set lo0 up multicast on
ip route del local 127.0.0.0/8 table local
ip link add en0 type veth peer name air
echo 1 > /proc/sys/net/ipv6/conf/air/disable_ipv6
ip addr add 192.0.2.23/24 dev en0
ip link set en0 up
ip link set air up
ip route add default via 192.0.2.1
echo '49152 65535' > /proc/sys/net/ipv4/ip_local_port_range
hostname Adas-MacBook-Pro.local

# The temporary directory has a long path, which leads through a symbolic link and ends with a slash.
disk=$MAC_DIRECTORY/disk
temporary=var/folders/j7/0w59t0zs7vs1j4r5x0tlywy80000gq/T
mkdir -p "$disk/private/$temporary" "$disk/Users/ada"
ln -sfn private/var "$disk/var"
chown 501:20 "$disk/private/$temporary" "$disk/Users/ada"
printf '::1 localhost\n127.0.0.1 localhost\n' > "$disk/hosts"
printf 'nameserver 127.0.0.1\n' > "$disk/resolv.conf"
{ cat /etc/passwd; echo 'ada:x:501:20::/srv/Users/ada:/bin/sh'; } > "$disk/passwd"
for file in hosts resolv.conf passwd; do
  mount --bind "$disk/$file" "/etc/$file"
done
mount --bind "$disk" /srv
mount -t tmpfs -o ro,size=4k none /dev/shm

ulimit -Sn 256
ulimit -Hn 10240
exec setpriv --reuid=501 --regid=20 --clear-groups env HOME=/srv/Users/ada USER=ada TMPDIR="/srv/$temporary/" \
  LD_PRELOAD="$MAC_DIRECTORY/darwin.so" NODE_OPTIONS="--require $MAC_DIRECTORY/darwin.cjs" npm_config_update_notifier=false "$@"
