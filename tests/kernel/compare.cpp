// kernel_compare [--show] [--trace] [CASE|FILE...]
//   compares these cases, or all, on Linux and in the simulator. `--show` also prints the lines
//   that are equal, and `--trace` the simulated system calls.
// kernel_compare --coverage
//   lists the calls that are marked complete, and that no case makes.

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "calls/row.hpp"
#include "machine/call_names.hpp"
#include "on_linux.hpp"
#include "piccolo/posix/executable.hpp"
#include "run_to_end.hpp"
#include "sandbox.hpp"

namespace piccolo::test {
namespace {

// Threads take turns in another order with each seed.
constexpr std::uint64_t seeds = 3;

struct Recorder final : Observer {
  void program_printed(ProcessId, std::string_view line) override { output.append(line) += '\n'; }
  void program_exited(ProcessId, int code) override {
    if (code != 0) output += fmt::format("exit code {}\n", code);
  }
  void program_called(ProcessId, std::string_view line) override {
    if (prints_calls) fmt::print("  {}\n", line);
    const std::size_t begin = line.find(' ') + 1;
    calls.emplace(line.substr(begin, line.find('(') - begin));
  }
  bool traces_calls() const override { return true; }

  bool prints_calls = false;
  std::string output;
  std::set<std::string> calls;
};

void simulate(const std::string& name, std::uint64_t seed, Recorder& recorder) {
  const Sandbox sandbox(::geteuid());
  const std::string before = sandbox.fingerprint();
  posix::Executable program;
  program.children_may_crash = true;
  program.lock_delay_max = Duration(0);  // a preemption is a fault
  program.path = PICCOLO_CASES;
  program.arguments = {name};
  program.directory = sandbox.working_directory();
  if (is_in_container(name)) {
    using Kind = posix::Executable::Container::Mount::Kind;
    const std::string old = sandbox.working_directory().parent_path() / "old/directory";
    program.container = std::make_shared<posix::Executable::Container>(posix::Executable::Container{
        "/", {{Kind::volume, "", program.directory}, {Kind::volume, "", old, true}}});
    program.role = posix::Executable::Role::main;
  }
  World world(seed, WorldOptions());
  world.add_observer(recorder);
  world.start(world.add_process(world.add_host("machine"), "case", posix::executable(program)));
  const std::string failure = run_to_end(world);
  recorder.output += failure;
  if (sandbox.fingerprint() != before) recorder.output += "a real file has changed\n";
}

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream stream(text);
  for (std::string line; std::getline(stream, line);) lines.push_back(line);
  return lines;
}

void print_difference(const std::string& expected, const std::string& simulated, bool shows_equal) {
  std::vector<std::string> real = lines_of(expected);
  std::vector<std::string> ours = lines_of(simulated);
  const std::size_t count = std::max(real.size(), ours.size());
  real.resize(count, "(nothing)");
  ours.resize(count, "(nothing)");
  for (std::size_t index = 0; index < count; ++index) {
    if (real[index] != ours[index]) {
      fmt::print("  Linux:   {}\n  Piccolo: {}\n", real[index], ours[index]);
    } else if (shows_equal) {
      fmt::print("           {}\n", real[index]);
    }
  }
}

bool is_as_on_linux(const std::string& name, const std::string& expected, bool shows, bool traces) {
  if (expected.empty() || lines_of(expected).back().starts_with("exit code ")) {
    fmt::print("{} must print something and exit with 0; on Linux:\n{}", name, expected);
    return false;
  }
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    Recorder recorder;
    recorder.prints_calls = traces && seed == 1;
    simulate(name, seed, recorder);
    const bool is_equal = recorder.output == expected;
    if (!is_equal || (shows && seed == seeds)) {
      fmt::print("{}{}\n", name, is_equal ? ":" : fmt::format(" differs with seed {}:", seed));
      print_difference(expected, recorder.output, shows);
    }
    if (!is_equal) return false;
  }
  return true;
}

// The cases that have one of these names or files; without any, all.
std::vector<std::string> select_cases(const std::set<std::string>& wanted) {
  std::vector<std::string> names;
  std::set<std::string> unknown = wanted;
  std::istringstream list(run_on_linux(""));
  for (std::string file, name; list >> file >> name;) {
    if (wanted.empty() || wanted.contains(file) || wanted.contains(name)) names.push_back(name);
    unknown.erase(file);
    unknown.erase(name);
  }
  if (!unknown.empty())
    throw std::invalid_argument("no case or file is called " + *unknown.begin());
  return names;
}

int check_coverage() {
  Recorder recorder;
  for (const std::string& name : select_cases({})) simulate(name, 1, recorder);
  int complete = 0;
  int missing = 0;
  for (std::uint64_t number = 0; number < 512; ++number) {
    const posix::Row* const row = posix::find_row(number);
    if (row == nullptr || row->status != posix::Row::Status::complete) continue;
    ++complete;
    if (recorder.calls.contains(posix::call_name(number))) continue;
    ++missing;
    fmt::print("{}\n", posix::call_name(number));
  }
  fmt::print("{} of {} complete calls are in no case\n", missing, complete);
  return missing == 0 ? 0 : 1;
}

int compare(std::set<std::string> words) {
  if (words.erase("--coverage") > 0) return check_coverage();
  const bool shows = words.erase("--show") > 0;
  const bool traces = words.erase("--trace") > 0;
  const std::vector<std::string> names = select_cases(words);
  if (std::ranges::any_of(names, is_in_container) && !can_create_container()) {
    constexpr int skipped = 4;
    fmt::print("skipped: the cases of containers need root and namespaces\n");
    return skipped;
  }
  // First, because the simulator's seccomp filter makes set-user-ID bits ineffective for good.
  std::map<std::string, std::string> on_linux;
  for (const std::string& name : names) on_linux[name] = run_on_linux(name);
  const auto differing = std::ranges::count_if(names, [&](const std::string& name) {
    return !is_as_on_linux(name, on_linux[name], shows, traces);
  });
  fmt::print("{} of {} cases differ\n", differing, names.size());
  return differing == 0 ? 0 : 1;
}

}  // namespace
}  // namespace piccolo::test

int main(int argc, char** argv) {
  ::umask(022);
  static_cast<void>(std::setvbuf(stdout, nullptr, _IOLBF, 0));
  try {
    return piccolo::test::compare({argv + 1, argv + argc});
  } catch (const std::exception& error) {
    std::fprintf(stderr, "kernel_compare: %s\n", error.what());
    return 2;
  }
}
