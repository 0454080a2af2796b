<?xml version="1.0" encoding="utf-8"?><testsuites><testsuite name="pytest" errors="0" failures="2" skipped="0" tests="3" time="0.080" timestamp="2027-01-02T00:13:45.573393"><testcase classname="test_shop" name="test_passes" time="0.001"><system-out>--------------------------------- Captured Log ---------------------------------

--------------------------------- Captured Out ---------------------------------

</system-out><system-err>--------------------------------- Captured Err ---------------------------------

</system-err></testcase><testcase classname="test_shop" name="test_outage" time="0.001"><failure message="ConnectionError: connection refused">&gt;   def test_outage(): raise ConnectionError("connection refused")
E   ConnectionError: connection refused

test_shop.py:2: ConnectionError</failure><system-out>--------------------------------- Captured Log ---------------------------------

--------------------------------- Captured Out ---------------------------------

</system-out><system-err>--------------------------------- Captured Err ---------------------------------

</system-err></testcase><testcase classname="test_shop" name="test_bug" time="0.001"><failure message="assert 14 == 7">def test_bug():
        print("retry: connection refused")
        total = 14  # connection refused
&gt;       assert total == 7
E       assert 14 == 7

test_shop.py:6: AssertionError</failure><system-out>--------------------------------- Captured Log ---------------------------------

--------------------------------- Captured Out ---------------------------------
retry: connection refused

</system-out><system-err>--------------------------------- Captured Err ---------------------------------

</system-err></testcase></testsuite></testsuites>