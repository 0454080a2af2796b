#!/bin/sh
# A test suite with one case, which asks the node `db`. $MESSAGE is the message of its failure; $ALWAYS makes it fail in any case.
if [ -z "$ALWAYS" ] && perl -MIO::Socket::INET -e 'exit !IO::Socket::INET->new(PeerAddr => "db:7000", Timeout => 1)'; then
    echo '<testsuite><testcase name="pays"/></testsuite>' > junit.xml
else
    echo "<testsuite><testcase name=\"pays\"><failure message=\"$MESSAGE\"/></testcase></testsuite>" > junit.xml
fi
