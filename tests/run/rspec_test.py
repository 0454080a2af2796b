"""The messages of the real RSpec, whose JUnit file lacks the errors of an example that has several."""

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
"""
OUTAGES = """describe "a store" do
  after { call }
  it("fails with its hook") { call }
  it("fails with its hook") { expect { call }.not_to raise_error }
  it "aggregates" do
    aggregate_failures("3 and 4") { 2.times { expect { call }.not_to raise_error } }
  end
end
"""
# The source code of each wrong answer matches an outage.
WRONG_ANSWERS = """describe "a store" do
  after { call }
  it("counts") { expect(answer).to eq 7 unless DownError.nil? }
  it "has long lines" do
    expect(answer).to eq(
      DownError && 7
    )
  end
  it("aggregates") { aggregate_failures { expect { call }.not_to raise_error; expect(answer).to eq(DownError && 7) } }
  it("repeats its name") { call }
  it("repeats its name") { expect(answer).to eq 7 }
end
describe "a client" do
  it("gets nil") { {7 => [DownError]}[answer].first }
  it("misspells") { DawnError if answer == 14 }
end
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
        self.assertEqual(set(failed), {"a store counts", "a store has long lines", "a store aggregates", "a store repeats its name",
                                       "a client gets nil", "a client misspells"})
        self.assertEqual(failed["a store counts"], "expected: 7 got: 14 (compared using ==)")

    def test_without_the_report_the_seed_fails_and_names_the_cure(self):
        self.expect(1, self.run_rspec(OUTAGES, options=""), WRAPPER, "add `--format progress`")

    def test_patterns_for_the_name_of_the_wrapper_still_match(self):
        examples = 'describe("a store") { after { call }; it("counts") { expect(answer).to eq 7 } }'
        self.expect(0, self.run_rspec(examples, top=f"known = ['^a store counts: {WRAPPER}$']"), "known failure")
        self.expect(0, self.run_rspec(examples, outages="['MultipleException']"), "(matches `MultipleException`)")


if __name__ == "__main__":
    main()
