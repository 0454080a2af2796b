#!/bin/sh
# A client for piccolo-run. It fails the seed if the counter in Redis has gone back.
last=$(cat last 2>/dev/null || echo 0)
now=$(timeout 2 redis-cli -e -h db INCR counter) || exit 1
[ "$now" -gt "$last" ] || echo "@fail lost write: got $now after $last"
echo "$now" > last
