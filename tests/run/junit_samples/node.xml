<?xml version="1.0" encoding="utf-8"?>
<testsuites>
	<testcase name="passes" time="0.012672" classname="test"/>
	<testcase name="outage" time="0.001097" classname="test" failure="connection refused">
		<failure type="testCodeFailure" message="connection refused">
[Error [ERR_TEST_FAILURE]: connection refused] {
  code: 'ERR_TEST_FAILURE',
  failureType: 'testCodeFailure',
  cause: Error: connection refused
      at TestContext.&lt;anonymous> (shop.test.js:3:30)
      at Test.runInAsyncScope (node:async_hooks:206:9)
      at Test.run (node:internal/test_runner/test:796:25)
      at Test.processPendingSubtests (node:internal/test_runner/test:526:18)
      at Test.postRun (node:internal/test_runner/test:889:19)
      at Test.run (node:internal/test_runner/test:835:12)
      at async Test.processPendingSubtests (node:internal/test_runner/test:526:7)
}
		</failure>
	</testcase>
	<testcase name="bug" time="0.008394" classname="test" failure="Expected values to be strictly equal:14 !== 7">
		<failure type="testCodeFailure" message="Expected values to be strictly equal:14 !== 7">
[Error [ERR_TEST_FAILURE]: Expected values to be strictly equal:

14 !== 7
] {
  code: 'ERR_TEST_FAILURE',
  failureType: 'testCodeFailure',
  cause: AssertionError [ERR_ASSERTION]: Expected values to be strictly equal:
  
  14 !== 7
  
      at TestContext.refused (shop.test.js:4:78)
      at Test.runInAsyncScope (node:async_hooks:206:9)
      at Test.run (node:internal/test_runner/test:796:25)
      at Test.processPendingSubtests (node:internal/test_runner/test:526:18)
      at Test.postRun (node:internal/test_runner/test:889:19)
      at Test.run (node:internal/test_runner/test:835:12)
      at async Test.processPendingSubtests (node:internal/test_runner/test:526:7) {
    generatedMessage: true,
    code: 'ERR_ASSERTION',
    actual: 14,
    expected: 7,
    operator: 'strictEqual'
  }
}
		</failure>
	</testcase>
	<!-- tests 3 -->
	<!-- suites 0 -->
	<!-- pass 1 -->
	<!-- fail 2 -->
	<!-- cancelled 0 -->
	<!-- skipped 0 -->
	<!-- todo 0 -->
	<!-- duration_ms 970.481911 -->
</testsuites>
