#!/bin/bash
# Runs a script on an emulated machine with one of Debian's kernels, without a network or KVM.
#
#   vm.sh EDDY KERNEL CPU SCRIPT OUTPUT FILE...
#   vm.sh .build/release/eddy 6.1 Haswell job.sh result images project
#
# The FILEs are copied into /payload, where busybox's sh runs SCRIPT as root. `su user -c …` runs as UID 1000. What the
# script writes to /out arrives in OUTPUT, and its exit code is this script's. Needs qemu-system-x86, e2fsprogs and xz-utils.
# Variables: VM_CACHE (./packages), VM_TIMEOUT (3600 s), and VM_ENVIRONMENT (NAME=VALUE words for the script).
set -euo pipefail
umask 022
[ $# -ge 6 ] || { sed -n '2,9s/^# \?//p' "$0"; exit 2; }
eddy=$1 series=$2 cpu=$3 script=$4 output=$5
shift 5
PATH=$PATH:/usr/sbin
guest=$(dirname "$(realpath "$0")")/guest
cache=$(realpath -m "${VM_CACHE:-packages}")
mkdir -p "$cache" "$output"
rm -f "$output/exit-code"
scratch=$(mktemp -d "$cache/scratch.XXXXXX")
trap 'rm -rf "$scratch"' EXIT

# fetch PATTERN DIRECTORY unpacks the newest package whose name matches, unless the directory exists.
fetch() {
  [ ! -d "$2" ] || return 0
  package=$(apt-cache pkgnames | grep -Ex "$1" | sort -V | tail -n 1) ||
    { echo "No package matches $1. Enable Debian 12's security updates, and run apt-get update." >&2; exit 125; }
  (cd "$scratch" && apt-get -qq download "$package" && dpkg -x "$package"_*.deb unpacked && mv unpacked "$2")
}
kernel=$cache/linux-$series busybox=$cache/busybox/bin/busybox
fetch "linux-image-${series//./[.]}[.].*-cloud-amd64-unsigned" "$kernel"
fetch busybox-static "$cache/busybox"

boot=$scratch/boot root=$scratch/root
mkdir -p "$boot"/{dev,root,modules} "$root"/{bin,dev,proc,sys,etc,tmp,var/tmp,out,home,root,payload}
cp "$busybox" "$boot"
install "$guest/boot.sh" "$boot/init"
number=10
for name in virtio_ring virtio virtio_pci_{modern,legacy}_dev virtio_pci virtio_blk overlay veth; do
  file=$(find "$kernel" -name "$name.ko*")
  number=$((number + 1))
  [ -z "$file" ] || xz -dcf "$file" > "$boot/modules/$number.ko"
done
(cd "$boot" && find . | "$busybox" cpio -o -H newc > ../initrd 2> /dev/null)

cp "$busybox" "$root/bin"
for name in $("$busybox" --list); do [ -e "$root/bin/$name" ] || ln -s busybox "$root/bin/$name"; done
install "$eddy" "$root/bin/eddy"
ldd "$eddy" | grep -o '/[^ ]*' | xargs cp -L --parents -t "$root"
printf 'root:x:0:0::/root:/bin/sh\nuser:x:1000:1000::/home:/bin/sh\n' > "$root/etc/passwd"
printf 'root:x:0:\nuser:x:1000:\n' > "$root/etc/group"
install "$guest/init.sh" "$root/init"
cp "$script" "$root/job"
cp -a "$@" "$root/payload"
mkfs.ext4 -q -d "$root" "$scratch/disk" 6G > /dev/null
truncate -s 4G "$scratch/results"

# With -icount, the guest's clock counts instructions, so slow emulation does not look like a busy loop to Eddy.
timeout --foreground --verbose "${VM_TIMEOUT:-3600}" qemu-system-x86_64 -accel tcg -cpu "$cpu" -m 4G \
  -nic none -nodefaults -display none -no-reboot -icount shift=0,sleep=off -serial stdio \
  -kernel "$kernel"/boot/vmlinuz-* -initrd "$scratch/initrd" \
  -append "console=ttyS0 quiet panic=-1 mitigations=off cryptomgr.notests ${VM_ENVIRONMENT:-}" \
  -drive "file=$scratch/disk,format=raw,if=virtio,cache=unsafe" -drive "file=$scratch/results,format=raw,if=virtio" \
  < /dev/null 2> >(grep -v "TCG doesn't support" >&2)
tar xmf "$scratch/results" --no-same-owner -C "$output"
[ -e "$output/exit-code" ] || { echo "The script did not finish." >&2; exit 125; }
exit "$(cat "$output/exit-code")"
