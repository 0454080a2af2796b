#!/bin/sh
# For `piccolo crash-test`: the database must be intact, and have each row whose commit was printed.
#
# After a power loss, SQLite 3.40.1 can lack the last commit with its default settings, and can be damaged with synchronous=OFF.
# It has all commits with synchronous=EXTRA, and in a sample of the states with journal_mode=WAL.
test "$(sqlite3 db 'PRAGMA integrity_check')" = ok || { echo "the database is damaged"; exit 1; }
test "$(sqlite3 db 'SELECT count(*) FROM t')" -ge "$(grep -c committed "$PICCOLO_OUTPUT")"
