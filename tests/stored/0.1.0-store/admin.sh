#!/bin/sh
# Runs next to the node of config.toml, on its simulated host.
sleep 2
"$1" status --json && "$1" backup -o b.bak && "$1" restore b.bak --folder new && echo "all commands worked"
exec sleep 1000
