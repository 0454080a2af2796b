#!/bin/bash
# Runs random transactions of three steps on one connection, and exits if that breaks.
coproc psql -h db -U postgres -qAtX 2>/dev/null

# Sets `row` to the result of a statement. Fails if the transaction was certainly rolled back.
ask() {
    local state
    printf '%s \\gset\n\\echo :SQLSTATE :row\n' "$1" >&"${COPROC[1]}"
    read -r state row <&"${COPROC[0]}" || exit 1
    [[ $state == 00000 ]] && return
    [[ $state == 40* ]] || exit 1 # after any other error, the outcome is unknown
    return 1
}

# `statements` begins with BEGIN and ends with COMMIT.
transact() {
    local statement lists=()
    for statement in "${statements[@]}"; do
        ask "$statement" || return 1
        [[ $statement == SELECT* ]] && lists+=("$row")
        sleep "0.00$((RANDOM % 10))"
    done
    echo "@return 1 ${lists[*]}"
}

while :; do
    steps=() statements=("BEGIN ISOLATION LEVEL $LEVEL")
    for _ in 1 2 3; do
        key=$((EPOCHSECONDS % 100 + RANDOM % 3)) # few keys at a time, and short lists
        value=$PICCOLO_INDEX.$$.$((++count))
        if ((RANDOM % 2)); then
            steps+=(read "$key")
            statements+=("SELECT '[' || coalesce(max(list), '') || ']' AS row FROM lists WHERE key = $key")
        else
            steps+=(append "$key" "$value")
            statements+=("INSERT INTO lists VALUES ($key, '$value') ON CONFLICT (key) DO UPDATE SET list = lists.list || ',$value'")
        fi
    done
    statements+=(COMMIT)
    echo "@call 1 txn ${steps[*]}"
    transact || { echo "@failed 1" && ask ROLLBACK; }
done
