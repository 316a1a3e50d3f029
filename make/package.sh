#!/bin/sh
# Makes the packages of `make package`: package.sh FOLDER MAKE, in the root of the repository.
set -eu
folder=$1 make=$2
# With a tilde, dpkg sorts 1.0.0-dev before 1.0.0.
version=$(.build/release/eddy --version | tr - "~")
# Between two releases the version names the commit.
git describe --exact-match --tags "--match=v$version" >/dev/null 2>&1 ||
  version="$version+$(git show -s --format=%cd.%h --date=format:%Y%m%d)"
architecture=$(dpkg --print-architecture)
root="$folder/root"

rm -rf "$folder"
mkdir -p "$root/DEBIAN"
"$make" -s install DESTDIR="$root" PREFIX=/usr
strip "$root"/usr/bin/*
glibc=$(readelf --version-info "$root"/usr/bin/* | sed -n 's/.*Name: GLIBC_\([0-9][0-9.]*\).*/\1/p' | sort -V | tail -n 1)
documents="$root/usr/share/doc/eddy"
mkdir -p "$documents"
cp LICENSE "$documents/copyright"
# The licences of the packages that `eddy` has code of.
for license in Yams/LICENSE swift-argument-parser/LICENSE.txt; do
  { printf '\n\neddy contains code of %s:\n\n' "${license%/*}"; cat ".build/optimized/checkouts/$license"; } >>"$documents/copyright"
done
cp README.md CHANGELOG.md "$documents"
# Slim container images do not unpack share/doc, so the manual and its examples are in share/eddy.
manual="$root/usr/share/eddy"
mkdir -p "$manual"
git ls-files -z README.md CHANGELOG.md CONTRIBUTING.md LICENSE Package.swift docs Examples Benchmarks \
  Tests/WorkloadsTests/Transcripts Tester/Package.swift Tester/Sources Tester/Benchmarks \
  Tester/Tests/ParityTests/README.md Tester/Tests/Scripts/Designs |
  xargs -0 cp --no-dereference --parents -t "$manual"
ln -s ../eddy-swift/Sources "$manual/Sources"
chmod -R u=rwX,go=rX "$manual"
for linked in Benchmarks CONTRIBUTING.md Examples LICENSE Sources Tester docs; do ln -s "../../eddy/$linked" "$documents"; done
# The pages that come with the Swift libraries link to the rest of the manual.
for part in guides reference; do
  sed -i -E "s,\]\(([^#:)][^:)]*)\),](../../../eddy/docs/$part/\1),g" "$root/usr/share/eddy-swift/docs/$part"/*.md
done

cat >"$root/DEBIAN/control" <<END
Package: eddy
Version: $version
Architecture: $architecture
Maintainer: the authors of Eddy <eddy@localhost>
Depends: libc6 (>= $glibc)
Recommends: patch, python3, python3-pip
Section: devel
Priority: optional
Installed-Size: $(du -sk "$root/usr" | cut -f1)
Description: deterministic simulation testing for distributed systems
 Runs Maelstrom nodes, servers and Compose projects in virtual time, injects
 faults, and replays any failure from its seed. Includes eddy-node, a daemon
 that solves the Maelstrom workloads.
END
dpkg-deb --root-owner-group -Zxz --build "$root" "$folder/eddy_${version}_$architecture.deb" >/dev/null

# The same files below a folder of their own, to be unpacked anywhere.
name="eddy-$version-linux-$(uname -m)"
mv "$root/usr" "$folder/$name"
tar -C "$folder" --owner=0 --group=0 -cJf "$folder/$name.tar.xz" "$name"
rm -r "$root" "${folder:?}/$name"
ls -l "$folder"
