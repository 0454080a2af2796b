#!/bin/sh
# Builds the programs that the command lines simulate. Those in fixed/ have no bug.
set -e
tiny() { cc -Os -static -nostdlib -s -Wl,-z,noseparate-code,--build-id=none tiny.c "$@"; }
mkdir -p fixed/rootfs rootfs
tiny -DFIXED -o fixed/tiny
cp fixed/tiny fixed/rootfs
tiny -o bundled/tiny
cc -g -pthread race.c -o race
cc -g -pthread race.c -DFIXED -o fixed/race
{ echo /bin/sh /bin/sleep && ldd /bin/sh /bin/sleep | grep -o '/[^ ]*\.so[^ ]*' | sort -u; } | xargs cp -L --parents -t rootfs
