<testsuite name="Mocha Tests" tests="3" failures="0" errors="2" skipped="0" timestamp="Mon, 04 Jan 2027 18:05:13 GMT" time="0.005">
<testcase classname="shop" name="passes" file="/project/shop.js" time="0"/>
<testcase classname="shop" name="outage" file="/project/shop.js" time="0"><failure>connection refused
Error: connection refused
    at Context.&#x3C;anonymous&#x3E; (shop.js:4:29)
    at process.processImmediate (node:internal/timers:483:21)</failure></testcase>
<testcase classname="shop" name="bug" file="/project/shop.js" time="0.002"><failure>Expected values to be strictly equal:

14 !== 7


      + expected - actual

      -14
      +7
      
AssertionError [ERR_ASSERTION]: Expected values to be strictly equal:

14 !== 7

    at Context.refused (shop.js:5:40)
    at process.processImmediate (node:internal/timers:483:21)</failure></testcase>
</testsuite>
