"""The limits on a program's output that take many megabytes or millions of lines to reach."""

from checks_test import ONE, ChecksTest
from support import main


class Limits(ChecksTest):
    def test_endless_output_meets_a_limit(self):
        self.system(node="tr '\\0' x < /dev/zero")
        self.expect(2, ONE, "db printed more than 256 MiB")
        self.system("yes | head -n 3000001 | cat")
        self.expect(2, [*ONE, "--no-fork"], "a printed more than 3,000,000 lines")

    def test_the_text_of_the_values_is_limited(self):
        self.system("for i in $(seq 17); do printf '@acked s %04000000d\\n' $i; done")
        self.expect(2, ONE, "a run can have 1,000,000 acknowledged values and calls, with 64 MiB of text")


if __name__ == "__main__":
    main()
