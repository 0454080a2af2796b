<?xml version="1.0" encoding="UTF-8"?>
<testsuites tests="4" failures="3" errors="0" time="8.624295">
	<testsuite tests="4" failures="3" time="0.022000" name="shop" timestamp="2027-01-02T00:13:45Z">
		<properties>
			<property name="go.version" value="go1.19.8 linux/amd64"></property>
		</properties>
		<testcase classname="shop" name="TestGroup/outage" time="0.000000">
			<failure message="Failed" type="">=== RUN   TestGroup/outage&#xA;    shop_test.go:4: dial:&#xA;        connection refused&#xA;    --- FAIL: TestGroup/outage (0.00s)&#xA;</failure>
		</testcase>
		<testcase classname="shop" name="TestGroup" time="0.000000">
			<failure message="Failed" type="">=== RUN   TestGroup&#xA;--- FAIL: TestGroup (0.00s)&#xA;</failure>
		</testcase>
		<testcase classname="shop" name="Test_bug" time="0.010000">
			<failure message="Failed" type="">=== RUN   Test_bug&#xA;    shop_test.go:5: retry: connection refused&#xA;    shop_test.go:5: got 14, want 7&#xA;--- FAIL: Test_bug (0.01s)&#xA;</failure>
		</testcase>
		<testcase classname="shop" name="TestPasses" time="0.000000"></testcase>
	</testsuite>
</testsuites>