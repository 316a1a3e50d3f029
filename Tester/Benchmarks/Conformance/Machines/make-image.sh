#!/bin/bash
# make-image.sh writes lab.tar, the root file system of the projects, into the current directory, which must be empty.
# Needs Debian 12 with gcc, python3, Node.js and JDK 17. Installs nothing.
set -euo pipefail
umask 022
projects=$(dirname "$(realpath "$0")")/projects
jvm=usr/lib/jvm/java-17-openjdk-amd64

apt-get -qq download busybox-static redis-tools etcd-server libjemalloc2 liblzf1 libatomic1
for package in *.deb; do dpkg -x "$package" unpacked; done
mkdir -p image/{usr/{bin,lib/x86_64-linux-gnu,lib64},etc,opt,tmp,data}
chmod 1777 image/tmp
for directory in bin lib lib64; do ln -s "usr/$directory" "image/$directory"; done
echo root:x:0:0::/:/bin/sh > image/etc/passwd
echo root:x:0: > image/etc/group

cp -p unpacked/bin/busybox unpacked/usr/bin/etcd /usr/bin/python3 "$(node -p process.execPath)" image/bin
cp -p unpacked/usr/bin/redis-check-rdb image/bin/redis-server
for name in $(image/bin/busybox --list); do [ -e "image/bin/$name" ] || ln -s busybox "image/bin/$name"; done
tar cC / --exclude test --exclude 'config-3*' --exclude ct.sym usr/lib/python3.11 "$jvm"/{bin/java,lib,conf} \
  etc/java-17-openjdk | tar xC image
# Debian's Node.js keeps some of its built-in modules in files.
for module in /usr/share/nodejs/{acorn,acorn-walk,cjs-module-lexer,undici}; do
  [ ! -d "$module" ] || tar chC / "${module#/}" | tar xC image
done
gcc -O1 -o image/bin/probe "$projects/probe/probe.c" -lm
"/$jvm/bin/javac" -d image/opt "$projects/java/Server.java"

LD_LIBRARY_PATH=$PWD/unpacked/usr/lib/x86_64-linux-gnu \
  ldd image/bin/{etcd,python3,node,redis-server} image/lib/python3.11/lib-dynload/* |
  awk '$2 == "=>" && $3 ~ /^\// {print $3}' | sort -u | xargs cp -Lp -t image/lib/x86_64-linux-gnu
cp -Lp /lib64/ld-linux-x86-64.so.2 image/lib64
tar cf lab.tar --owner 0 --group 0 -C image .
