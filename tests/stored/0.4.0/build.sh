#!/bin/sh
# Builds the images that the command lines simulate. That in fixed/ has no bug.
set -e
tiny() { cc -Os -nostdlib -s -Wl,-e,start,-z,noseparate-code,-z,noexecstack,--build-id=none "$@"; }
mkdir -p saved/rootfs fixed rootfs
echo pass >saved/rootfs/module.py
tiny -static-pie saved/linker.s -o saved/rootfs/linker
tiny -pie -Wl,--dynamic-linker=/linker saved/python.c -o saved/rootfs/python
cp -r saved/rootfs saved/piccolo.toml fixed
tiny -pie -Wl,--dynamic-linker=/linker saved/python.c -DFIXED -o fixed/rootfs/python
{ echo /bin/sh /bin/sleep && ldd /bin/sh /bin/sleep | grep -o '/[^ ]*\.so[^ ]*' | sort -u; } | xargs cp -L --parents -t rootfs
