<?xml version="1.0" encoding="UTF-8"?>
<testsuites tests="3" failures="2" disabled="0" errors="0" time="0" timestamp="2027-01-02T00:15:14.302" name="AllTests">
  <testsuite name="Shop" tests="3" failures="2" disabled="0" skipped="0" errors="0" time="0" timestamp="2027-01-02T00:15:14.302">
    <testcase name="passes" file="refused_test.cc" line="2" status="run" result="completed" time="0" timestamp="2027-01-02T00:15:14.302" classname="Shop" />
    <testcase name="outage" file="refused_test.cc" line="3" status="run" result="completed" time="0" timestamp="2027-01-02T00:15:14.302" classname="Shop">
      <failure message="unknown file&#x0A;C++ exception with description &quot;connection refused&quot; thrown in the test body." type=""><![CDATA[unknown file
C++ exception with description "connection refused" thrown in the test body.]]></failure>
    </testcase>
    <testcase name="bug" file="refused_test.cc" line="4" status="run" result="completed" time="0" timestamp="2027-01-02T00:15:14.303" classname="Shop">
      <failure message="refused_test.cc:4&#x0A;Expected equality of these values:&#x0A;  total&#x0A;    Which is: 14&#x0A;  7" type=""><![CDATA[refused_test.cc:4
Expected equality of these values:
  total
    Which is: 14
  7]]></failure>
    </testcase>
  </testsuite>
</testsuites>
