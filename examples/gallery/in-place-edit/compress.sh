#!/bin/sh
# Compresses f with gzip and the given options. At each start, one of the two files must have content.
[ -s f ] || [ -s f.gz ] || echo "neither f nor f.gz has any content"
sleep 1
[ ! -e f ] || gzip --force "$@" f
sleep infinity
