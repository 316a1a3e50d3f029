#!/bin/sh
# shellcheck shell=dash
# The init of the emulated machine. It runs /job, and writes /out to the second disk.
export PATH=/bin HOME=/root
mount -t proc proc /proc
mount -t sysfs sys /sys
mount -t devtmpfs dev /dev
mkdir /dev/shm /dev/pts
mount -t tmpfs shm /dev/shm
mount -t devpts pts /dev/pts
ln -s /proc/self/fd /dev/fd
chmod 1777 /tmp /var/tmp /out /home
# systemd's defaults.
ulimit -Hn 524288
ulimit -Sn 1024
{
  cd /payload && sh /job
  echo $? > /out/exit-code
} < /dev/null 2>&1 | cat
tar cf /dev/vdb -C /out .
sync
reboot -f
