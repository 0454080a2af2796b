<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
  <testsuite name="StoreTest" filepath="store_test.rb" skipped="0" failures="5" errors="3" tests="8" assertions="5" time="0.014168872000027477">
    <testcase name="test_a" lineno="8" classname="StoreTest" assertions="1" time="0.00019000299994331726" file="store_test.rb">
    <failure type="Minitest::Assertion" message="[KeyError] exception expected, not...">
Failure:
test_a(Minitest::Result) [store_test.rb:8]:
[KeyError] exception expected, not
Class: &lt;Errno::ECONNREFUSED&gt;
Message: &lt;"Connection refused"&gt;
---Backtrace---
store_test.rb:8:in `block in test_a'
---------------
    </failure>
    </testcase>
    <testcase name="test_b" lineno="9" classname="StoreTest" assertions="0" time="7.333899998229754e-05" file="store_test.rb">
    <error type="IOError" message="IOError: the request failed...">
Failure:
test_b(Minitest::Result) [store_test.rb:5]:
IOError: the request failed
connection refused
    store_test.rb:5:in `fetch_refused'
    store_test.rb:9:in `test_b'
    </error>
    </testcase>
    <testcase name="test_c" lineno="10" classname="StoreTest" assertions="1" time="5.465100002766121e-05" file="store_test.rb">
    <failure type="Minitest::Assertion" message="Expected: 7...">
Failure:
test_c(Minitest::Result) [store_test.rb:10]:
Expected: 7
  Actual: 14
    </failure>
    </testcase>
    <testcase name="test_d" lineno="11" classname="StoreTest" assertions="0" time="7.430100004057749e-05" file="store_test.rb">
    <error type="NoMethodError" message="NoMethodError: undefined method `fetch' for nil:NilClass...">
Failure:
test_d(Minitest::Result) [store_test.rb:11]:
NoMethodError: undefined method `fetch' for nil:NilClass

  def test_d = nil.fetch(on: "connection refused")
                  ^^^^^^
    store_test.rb:11:in `test_d'
    </error>
    </testcase>
    <testcase name="test_e" lineno="12" classname="StoreTest" assertions="1" time="0.0014451460000373118" file="store_test.rb">
    <failure type="Minitest::Assertion" message="[KeyError] exception expected, not...">
Failure:
test_e(Minitest::Result) [store_test.rb:12]:
[KeyError] exception expected, not
Class: &lt;NoMethodError&gt;
Message: &lt;"undefined method `fetch' for nil:NilClass\n\n  def test_e = assert_raises(KeyError) { nil.fetch(on: \"connection refused\") }\n                                            ^^^^^^"&gt;
---Backtrace---
store_test.rb:12:in `block in test_e'
---------------
    </failure>
    </testcase>
    <testcase name="test_f" lineno="13" classname="StoreTest" assertions="0" time="8.312499994644895e-05" file="store_test.rb">
    <error type="NameError" message="NameError: uninitialized constant StoreTest::ConectionError...">
Failure:
test_f(Minitest::Result) [store_test.rb:13]:
NameError: uninitialized constant StoreTest::ConectionError

  def test_f = ConectionError
               ^^^^^^^^^^^^^^
Did you mean?  ConnectionError
    store_test.rb:13:in `test_f'
    </error>
    </testcase>
    <testcase name="test_g" lineno="14" classname="StoreTest" assertions="1" time="0.012227856999970754" file="store_test.rb">
    <failure type="Minitest::Assertion" message="[KeyError] exception expected, not...">
Failure:
test_g(Minitest::Result) [store_test.rb:14]:
[KeyError] exception expected, not
Class: &lt;NameError&gt;
Message: &lt;"uninitialized constant StoreTest::ConectionError\n\n  def test_g = assert_raises(KeyError) { ConectionError }\n                                         ^^^^^^^^^^^^^^\nDid you mean?  ConnectionError"&gt;
---Backtrace---
store_test.rb:14:in `block in test_g'
---------------
    </failure>
    </testcase>
    <testcase name="test_h" lineno="15" classname="StoreTest" assertions="1" time="2.0450000079108577e-05" file="store_test.rb">
    <failure type="Minitest::Assertion" message="...">
Failure:
test_h(Minitest::Result) [store_test.rb:15]:

connection refused
    </failure>
    </testcase>
  </testsuite>
</testsuites>
