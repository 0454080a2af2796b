#!/bin/sh
# One set in a cluster of three primaries, whose slot keeps moving: cluster.sh create | write | migrate | read
cli() { timeout 3 valkey-cli -e "$@"; }
any_node() { shuf -e n1 n2 n3 -n 1; }
slot=6983 # of the key `numbers`

case $1 in
    create)
        valkey-cli --cluster create n1:6379 n2:6379 n3:6379 --cluster-yes || exit 1
        until cli -c -h n1 SADD numbers 0; do sleep 0.5; done
        ;;
    write)
        while sleep 0.2; do
            n=$(shuf -i 1-1000000000 -n 1)
            [ "$(cli -c -h "$(any_node)" SADD numbers "$n" 2>&1)" = 1 ] && echo "@acked writes $n"
        done
        ;;
    migrate)
        while sleep 0.5; do
            target=$(cli -h "$(any_node)" CLUSTER MYID) && cli -h "$(any_node)" CLUSTER MIGRATESLOTS SLOTSRANGE $slot $slot NODE "$target"
        done
        ;;
    read)
        for node in n1 n2 n3; do
            all=$(cli -c -h $node SORT numbers) || exit 1
            echo @same views "$(echo "$all" | cksum | tr ' ' -)"
        done
        # shellcheck disable=SC2086 # one word for each number
        echo @has writes $all
        ;;
esac
