#include "result_files.hpp"

#include <algorithm>
#include <cerrno>
#include <iterator>
#include <set>
#include <system_error>
#include <utility>

#include "faults/stable_sort.hpp"

namespace piccolo::programs {
namespace {

std::string problem_with_results(int error) {
  if (error == 0 || error == ENOENT)
    return "the test exited with 0, and has not written it; give its runner the same path, as in "
           "`pytest --junitxml=junit.xml`, and let no pipe hide the exit code of `timeout`";
  if (error == EFBIG)
    return "it is larger than the limit of 16 MiB; keep the output of the tests out of it";
  if (error == EINVAL)
    return "it is not a regular file; name the JUnit file itself, or the files in a directory as "
           "in `reports/*.xml`";
  if (error == E2BIG)
    return "it matches too much: the limits are 100,000 names searched and 256 MiB in all; use a "
           "narrower pattern";
  return std::generic_category().message(error) +
         "; use a directory that the test can write, such as /tmp";
}

// Whether a wildcard has matched a file that is not meant as a result, such as Surefire's text
// report. A file that is called `.xml` and has no root element is a damaged result.
bool is_other_file(const posix::Executable::ResultFiles::Found& file) {
  if (file.path == file.pattern) return false;
  if (file.path.ends_with(".xml")) return is_other_xml(file.content);
  return file.error == 0 && !begins_as_junit(file.content);
}

}  // namespace

PassResults read_results(const std::vector<posix::Executable::ResultFiles::Found>& files) {
  PassResults results;
  std::vector<JunitFile> valid;
  std::set<std::string> satisfied;  // patterns
  std::set<std::string> taken;      // two patterns can match one file
  for (const auto& each : stably_sorted(files, &posix::Executable::ResultFiles::Found::written)) {
    if (each.content.empty() && (each.error == 0 || each.error == ENOENT)) continue;
    auto parsed = each.error != 0 ? std::unexpected(problem_with_results(each.error))
                                  : parse_junit(each.content);
    if (!parsed && is_other_file(each)) continue;
    satisfied.insert(each.pattern);
    if (parsed && taken.insert(each.path).second) valid.push_back(std::move(*parsed));
    if (!parsed && !results.broken) results.broken = {each.path, parsed.error()};
  }
  for (const auto& each : files) {
    if (!results.missing && !satisfied.contains(each.pattern))
      results.missing = {each.pattern, problem_with_results(ENOENT)};
  }
  results.has_valid_file = !valid.empty();
  // Gradle writes all files at the end, but each says when its class began.
  for (JunitFile& file : stably_sorted(std::move(valid), &JunitFile::timestamp)) {
    std::ranges::move(file.cases, std::back_inserter(results.cases.cases));
    std::ranges::move(file.failures, std::back_inserter(results.cases.failures));
  }
  return results;
}

}  // namespace piccolo::programs
