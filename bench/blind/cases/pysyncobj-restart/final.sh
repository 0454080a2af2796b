#!/bin/bash
# Reads the set from each member.
for host in n1 n2 n3; do
  exec 3<>"/dev/tcp/$host/7000" && echo read >&3 && read -t 5 -r status all <&3 && [ "$status" = ok ] || exit 1
  echo "@same replicas $(echo "$all" | cksum | tr ' ' -)"
done
echo "@has values $all"
