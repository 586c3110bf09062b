#!/bin/sh
# Writes the root file system of a base image to standard output as a tar archive. It contains the host's
# Node, the shared libraries that Node needs, and a shell with basic tools: a static busybox if the host has
# one (Debian: apt-get install busybox-static), otherwise copies of the host's tools.
#
#   docker/offline/base-root.sh "$(command -v node)" | docker import - my-base
set -eu
node=$(readlink -f "${1:?usage: base-root.sh PATH-OF-NODE}")
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT

# The image has no cache of libraries, so its loader searches only the standard folders, such as that of the C library.
libc=$(ldd "$node" | grep -o '/[^ ]*/libc\.so[^ ]*' || echo /lib/libc.so)
standard=$(dirname "$libc")

# Copies the host's program $1 to the path $2 in the image, together with its shared libraries.
copy_program() {
  install -D -m 0755 "$1" "$root$2"
  ldd "$1" | grep -o '/[^ ]*' | while read -r library; do
    install -D -m 0755 "$library" "$root$library"
    case $library in
      "$standard"/* | */ld-*) ;;
      *) mkdir -p "$root$standard" && ln -sf "$library" "$root$standard/" ;;
    esac
  done
}
copy_program "$node" /usr/local/bin/node

busybox=$(command -v busybox || true)
if [ -n "$busybox" ] && ! ldd "$busybox" >/dev/null 2>&1; then
  install -D -m 0755 "$busybox" "$root/bin/busybox"
  for applet in $("$busybox" --list); do
    [ "$applet" = busybox ] || ln -s busybox "$root/bin/$applet"
  done
else
  for program in sh cat chmod cp env head ln ls mkdir mv rm sleep; do
    copy_program "$(readlink -f "$(command -v "$program")")" "/bin/$program"
  done
fi

# The lab needs nsenter for disk faults when it does not run as root (lab/hosts/docker/engine-shell.ts).
nsenter=$(command -v nsenter || true)
if [ -n "$nsenter" ]; then
  rm -f "$root/bin/nsenter"
  copy_program "$nsenter" /bin/nsenter
fi

mkdir -p "$root/etc" "$root/tmp"
chmod 1777 "$root/tmp"
printf 'root:x:0:0:root:/:/bin/sh\nnode:x:1000:1000::/:/bin/sh\n' >"$root/etc/passwd"
printf 'root:x:0:\nnode:x:1000:\n' >"$root/etc/group"
printf 'hosts: files dns\n' >"$root/etc/nsswitch.conf"
chmod 0755 "$root" "$root/etc"
tar --create --numeric-owner --owner=0 --group=0 --directory "$root" .
