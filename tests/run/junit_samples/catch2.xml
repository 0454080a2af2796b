<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
  <testsuite name="shop" errors="1" failures="1" tests="3" time="0.000" timestamp="2027-01-02T00:16:10Z">
    <testcase classname="shop.global" name="passes" time="0.000" status="run"/>
    <testcase classname="shop.global" name="outage" time="0.000" status="run">
      <error message="get() == 200" type="REQUIRE">
FAILED:
  REQUIRE( get() == 200 )
connection refused
at refused.cpp:5
      </error>
    </testcase>
    <testcase classname="shop.global" name="bug" time="0.000" status="run">
      <failure message="refused == 7" type="REQUIRE">
FAILED:
  REQUIRE( refused == 7 )
with expansion:
  14 == 7
at refused.cpp:6
      </failure>
    </testcase>
    <system-out/>
    <system-err/>
  </testsuite>
</testsuites>
