"""The messages of the real RSpec, whose JUnit file lacks the errors of an example that has several."""

import re

from suites_test import ONE, OUTAGE, SuiteTest
from support import main

JUNIT = "--format RspecJunitFormatter --out junit.xml"
WRAPPER = "RSpec::Core::MultipleExceptionError"
HEAD = """require "socket"
class DownError < StandardError; end
def call
  TCPSocket.new("db", 6379).close
rescue SystemCallError
  raise DownError, "no server"
end
def answer
  call
  7
rescue DownError
  14
end
def nested(depth, &block) = depth.zero? ? block.call : nested(depth - 1, &block)
def DownError_guard = yield
def transaction
  yield
ensure
  call
end
"""
OUTAGES = """describe "a store" do
  after { call }
  it("fails with its hook") { call }
  it("fails with its hook") { expect { call }.not_to raise_error }
  it "has an empty line" do
    expect do
      answer

      call
    end.not_to raise_error
  end
  it "has a compound expectation" do
    expect do
      call
      print "x"
      raise ArgumentError
    end.to raise_error(ArgumentError).and output("x").to_stdout
  end
  it("adds an empty log") { |example| example.metadata[:extra_failure_lines] = ""; call }
  it("has no backtrace") { raise DownError, "no server", [] if answer != 7 }
  it "has the outage in a diff" do
    reply = answer == 7 ? "ok\\n" : "x\\n" * 200 + "DownError\\n" + "y\\n" * 200
    expect(reply).to eq "ok\\n"
  end
  it "aggregates" do
    aggregate_failures("3 and 4") { 2.times { expect { call }.not_to raise_error } }
  end
end
"""
# The source code of each wrong answer matches an outage.
WRONG_ANSWERS = """ENTRIES = {7 => []}
examples = proc do
  it("counts") { expect(answer).to eq 7 unless DownError.nil? }
  it "has long lines" do
    expect(answer).to eq(
      DownError && 7
    )
  end
  it "has an empty line" do
    expect do
      total = answer

      raise "counted twice" if total != 7
    rescue DownError
      nil
    end.not_to raise_error
  end
  it "quotes an error" do
    expect do
      ENTRIES[answer].push(DownError)
    end.not_to raise_error
  end
  it "cleans up" do
    expect(answer).to eq 7
  ensure
    call
  end
  it "adds a log" do |example|
    example.metadata[:extra_failure_lines] = ["  retried after DownError", "Log:", "  DownError"]
    expect(answer).to eq 7
  end
  it "adds a log to long lines" do |example|
    example.metadata[:extra_failure_lines] = ["Log:", "  retried after DownError"]
    expect(answer).to eq(
      7
    )
  end
  it "adds a log to its own message" do |example|
    example.metadata[:extra_failure_lines] = ["  retried after DownError"]
    expect(answer).to eq(7),
      "counted twice"
  end
  it "adds an empty log" do |example|
    example.metadata[:extra_failure_lines] = ""
    DownError_guard { raise "counted twice" if answer != 7 }
  end
  it "adds an empty log to long lines" do |example|
    example.metadata[:extra_failure_lines] = ""
    expect do
      total = answer

      raise "counted twice" if total != (DownError && 7)
    end.not_to raise_error
  end
  it("has no message") { DownError_guard { raise "" if answer != 7 } }
  it "names a variable like a message" do
    expect do
      total = answer

      expected = 7
      raise ArgumentError if total == expected
    rescue DownError
      nil
    end.to raise_error(ArgumentError), "accepted twice"
  end
  it "has a long backtrace" do
    expect { nested(150) { DownError_guard { raise "counted twice" if answer != 7 } } }.not_to raise_error
  end
  it "cleans up through a library" do
    transaction { expect(answer).to eq 7 }
  end
  it("aggregates") { aggregate_failures { expect { call }.not_to raise_error; expect(answer).to eq(DownError && 7) } }
  it("repeats its name") { call }
  it("repeats its name") { expect(answer).to eq 7 }
  it("gets nil") { ENTRIES[answer].push(DownError) }
  it("misspells") { DawnError if answer == 14 }
end
describe("alone", &examples)
describe("with a hook") { after { call }; instance_eval(&examples) }
"""


class Messages(SuiteTest):
    def run_rspec(self, examples, options="--format progress --force-color", top="", **keys):
        self.write("store_spec.rb", HEAD + examples)
        self.describe(f"rspec {options} {JUNIT} store_spec.rb", top=f'passes = 1\n{top}', **keys)
        return [*ONE, *OUTAGE]

    def test_several_outages_in_one_example_are_excused(self):
        self.expect(0, self.run_rspec(OUTAGES), "a store fails with its hook: DownError: no server (matches `Down`)")

    def test_an_outage_hides_no_wrong_answer(self):
        result = self.result(1, self.run_rspec(WRONG_ANSWERS))
        failed = {each["name"]: each["message"] for each in result["cases"] if each["failed_seeds"]}
        self.assertEqual(set(failed), {f"{group} {name}" for group in ("alone", "with a hook")
                                       for name in re.findall(r'it[ (]"(.*?)"', WRONG_ANSWERS)})
        self.assertEqual(failed["with a hook counts"], "expected: 7 got: 14 (compared using ==)")

    def test_an_expectation_that_the_test_has_rescued_is_only_a_warning(self):
        for handler in ("call", "transaction { call }"):
            with self.subTest(handler):
                waiting = f"begin; expect(answer).to eq 7; rescue Exception; {handler}; end"
                self.expect(0, self.run_rspec(f'describe("a store") {{ it("waits") {{ {waiting} }} }}'),
                            "also reported a message that is none of the `outages`: expected: 7 got: 14")

    def test_without_the_report_the_seed_fails_and_names_the_cure(self):
        self.expect(1, self.run_rspec(OUTAGES, options=""), WRAPPER, "pass `--format progress`")

    def test_patterns_for_the_name_of_the_wrapper_still_match(self):
        examples = 'describe("a store") { after { call }; it("counts") { expect(answer).to eq 7 } }'
        self.expect(0, self.run_rspec(examples, top=f"known = ['^a store counts: {WRAPPER}$']"), "known failure")
        self.expect(0, self.run_rspec(examples, outages="['MultipleException']"), "(matches `MultipleException`)")


if __name__ == "__main__":
    main()
