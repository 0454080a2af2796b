#!/bin/sh
# A program with a bug: it cannot start a second time.
if [ -e started ]; then kill -ABRT $$; fi
: > started
exec sleep 1000
