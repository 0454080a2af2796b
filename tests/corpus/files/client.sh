#!/bin/sh
# Adds values to a set in Redis, and reports those that were acknowledged.
while sleep 0.3; do
    n=$((n + 1))
    [ "$(timeout 2 redis-cli -h db SADD s v$n)" != 1 ] || echo "@acked payments v$n"
done
