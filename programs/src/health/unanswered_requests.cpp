#include "unanswered_requests.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "fault_blame.hpp"
#include "faults/families.hpp"
#include "output/result_files.hpp"
#include "piccolo/config/printable.hpp"
#include "secrets/masking.hpp"

namespace piccolo::programs {
namespace {

using piccolo::detail::Failure;

struct UnansweredLine {
  std::string text;
  const BegunFault* fault = nullptr;
};
using LinesByTime = std::multimap<TimePoint, UnansweredLine>;

void add_of_attempt(const World& world, const HealthFacts& facts, ProcessId process,
                    LinesByTime& lines) {
  const AttemptTraffic& traffic = *facts.requests.of(process);
  const ProgramState& program = facts.states.of(process);
  if (!program.running_since && !program.has_failed()) return;
  const HostId caller = world.process_host(process);
  const auto add = [&](const SentRequest& request, ConnectionId connection) {
    const bool is_local = request.server.address.canonical().is_loopback();
    const std::optional<HostId> server =
        is_local ? caller : facts.connections.host_at(request.server.address);
    const auto open = facts.connections.open().find(connection);
    const Wait wait{
        {caller, server.value_or(caller)},
        connection,
        open == facts.connections.open().end() ? request.connected_at : open->second.delivered,
        request.at,
        request.ended.value_or(world.now())};
    std::string text = fmt::format("{} -> {}: {}", world.process_name(process),
                                   server ? world.host_name(*server) : request.server.to_string(),
                                   request.text.empty() ? "connect" : request.text);
    lines.insert({request.at, {std::move(text), fault_behind(wait, facts.faults)}});
  };
  for (const auto& [key, request] : traffic.unanswered) add(request, key.first);
  if (!traffic.connects.empty() && !traffic.connects.back().is_refused)
    add(traffic.connects.back(), 0);
}

// Of programs that are no tests, a request is only shown if a fault has hit it, or if the program
// has an open `@begin`. Without a decoded request, nothing says that it expects a reply.
void add_of_others(const World& world, const HealthFacts& facts,
                   const std::function<bool(ProcessId)>& is_waiting, LinesByTime& lines) {
  for (const auto& [id, each] : facts.connections.open()) {
    if (each.request.empty() || !each.is_open[0] || facts.requests.of(each.caller) != nullptr)
      continue;
    std::vector<sim::traffic::Message> messages;
    sim::traffic::make_decoder()->decode({Role::client, 0, each.request}, messages);
    const BegunFault* const fault =
        fault_behind({each.hosts, id, each.delivered, each.request_at, world.now()}, facts.faults);
    if (messages.empty() || !messages.front().needs_reply ||
        (fault == nullptr && !is_waiting(each.caller)))
      continue;
    std::string text =
        fmt::format("{} -> {}: {}", world.process_name(each.caller),
                    world.host_name(each.hosts.server), shown_message(messages.front()));
    lines.insert({each.request_at, {std::move(text), fault}});
  }
}

// The results that a suite has written although it is still running.
struct WrittenResults {
  std::string line;
  bool is_complete = false;  // false for a wildcard, because more files may follow
};

std::optional<WrittenResults> written_results(const World& world, const HealthFacts& facts,
                                              ProcessId suite) {
  const auto found = facts.result_readers.find(suite);
  const auto reader = found == facts.result_readers.end() ? nullptr : found->second.lock();
  if (reader == nullptr || !facts.states.of(suite).running_since) return std::nullopt;
  const auto files = (*reader)();
  const PassResults results = read_results(files);
  if (!results.has_valid_file || results.broken || results.missing) return std::nullopt;
  std::set<std::string> patterns;
  for (const auto& each : files) patterns.insert(each.pattern);
  std::set<std::pair<std::string, std::string>> failed;
  for (const JunitFile::Failure& each : results.cases.failures)
    failed.emplace(each.class_name, each.name);
  const bool is_complete =
      std::ranges::all_of(files, [](const auto& each) { return each.path == each.pattern; });
  return WrittenResults{
      one_line(fmt::format("{} has written {} results to `{}` (cases: {}, failed: {}), but has not "
                           "exited",
                           world.process_name(suite), is_complete ? "its complete" : "some or all",
                           fmt::join(patterns, "`, `"), results.cases.cases.size(), failed.size())),
      is_complete};
}

// Adds the suites whose results are complete to `finished`.
Failure::Section lingering_tests(const World& world, const HealthFacts& facts,
                                 std::set<ProcessId>& finished) {
  Failure::Section section;
  for (const RunProcesses::Client& client : facts.processes.clients) {
    if (!client.must_succeed) continue;
    std::optional<WrittenResults> written = written_results(world, facts, client.run);
    if (!written) continue;
    if (written->is_complete) finished.insert(client.run);
    section.lines.push_back({std::nullopt, std::move(written->line)});
  }
  if (!section.lines.empty()) {
    section.lines.push_back({std::nullopt,
                             "a timer or an open connection can keep a runner alive after its last "
                             "case; if so, use Mocha's `--exit` or Jest's `--forceExit`"});
  }
  return section;
}

// They wait for nothing that the simulator can see.
Failure::Section busy_tests(const World& world, const HealthFacts& facts,
                            const std::set<ProcessId>& finished) {
  Failure::Section section;
  for (const RunProcesses::Client& client : facts.processes.clients) {
    const std::optional<TimePoint> since = facts.states.of(client.run).running_since;
    if (!client.must_succeed || !since || facts.attempts.has_passed(client.run) ||
        finished.contains(client.run))
      continue;
    section.lines.push_back(
        {std::nullopt,
         fmt::format("{} has been running since {} s; if it needs longer, raise `recovery_timeout`",
                     world.process_name(client.run), format_seconds(since->time_since_epoch()))});
  }
  return section;
}

}  // namespace

piccolo::detail::RunFacts::Timeout unanswered_requests(
    const World& world, const HealthFacts& facts,
    const std::function<bool(ProcessId)>& is_waiting) {
  constexpr std::size_t shown_max = 8;
  LinesByTime lines;
  for (ProcessId process = 0; process < world.process_count(); ++process) {
    if (facts.requests.of(process) != nullptr) add_of_attempt(world, facts, process, lines);
  }
  add_of_others(world, facts, is_waiting, lines);
  std::set<ProcessId> finished;
  Failure::Section lingering = lingering_tests(world, facts, finished);
  if (lines.empty())
    return {{std::move(lingering), busy_tests(world, facts, finished)}, std::nullopt};
  Failure::Section section{"requests that were never answered", {}};
  if (lines.size() > shown_max)
    section.heading += fmt::format(", the first {} of {}", shown_max, lines.size());
  Families blamed = 0;
  for (const auto& [at, line] : lines) {
    if (section.lines.size() == shown_max) break;
    section.lines.push_back({at, line.text});
    if (line.fault == nullptr) continue;
    section.lines.back().text += fmt::format("; hit by `{}` at {} s", line.fault->shown(),
                                             format_seconds(line.fault->from.time_since_epoch()));
    blamed |= families_of(line.fault->kind);
  }
  return {{std::move(lingering), std::move(section)}, lines.begin()->first, blamed};
}

}  // namespace piccolo::programs
