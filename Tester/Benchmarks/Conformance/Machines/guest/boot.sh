#!/busybox sh
# shellcheck shell=dash
# The init of the initramfs. It loads the modules twice, because their dependencies differ between kernels.
for module in /modules/* /modules/*; do /busybox insmod "$module" 2>&-; done
/busybox mount -t devtmpfs dev /dev
/busybox mount -t ext4 -o noinit_itable /dev/vda /root
exec /busybox switch_root /root /init
