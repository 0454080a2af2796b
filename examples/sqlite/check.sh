#!/bin/sh
# For `piccolo crash-test`: the database must be intact, and have each row whose commit was printed.
# README.md has the results.
test "$(sqlite3 db 'PRAGMA integrity_check')" = ok || { echo "the database is damaged"; exit 1; }
test "$(sqlite3 db 'SELECT count(*) FROM t')" -ge "$(grep -c committed "$PICCOLO_OUTPUT")"
