#!/bin/sh
# Uploads numbered files with fsync=true, checks that this works, or reads them all: files.sh write | ready | read
url=http://store:8888/files
# curl exits with 0 if the connection ends inside `100 Continue`, so only the status tells.
upload() { [ "$(echo "$1" | curl -sm 5 -o /dev/null -w "%{http_code}" -T - "$url/$1?fsync=true")" = 201 ]; }

case $1 in
    write)
        while sleep 0.5; do
            n=$(shuf -i 1-1000000000 -n 1)
            upload "$n" && echo "@acked files $n"
        done
        ;;
    ready) upload 0 && upload 1 ;; # after a start, the second upload waits for new volumes
    read)
        list=$(curl -fsm 5 -H 'Accept: application/json' "$url/?limit=1000") || exit 1
        # shellcheck disable=SC2046 # one word for each file
        echo @has files $(curl -fsm 9 $(echo "$list" | grep -o '"/files/[0-9]*' | sed "s|\"/files|$url|"))
        ;;
esac
