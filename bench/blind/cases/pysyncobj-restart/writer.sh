#!/bin/bash
# Adds unique values. After an error it turns to another member.
host=1
while sleep 0.2; do
  value=v$$-$((++n))
  if { exec 3<>"/dev/tcp/n$host/7000"; } 2>/dev/null && echo "$value" >&3 && read -t 3 -r reply <&3 && [ "$reply" = ok ]; then
    echo "@acked values $value"
  else
    host=$((host % 3 + 1))
  fi
done
