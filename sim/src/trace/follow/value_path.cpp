#include "trace/follow/value_path.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "faults/subjects.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/sim/detail/message_texts.hpp"
#include "run/printed_checks.hpp"
#include "trace/follow/chosen_steps.hpp"
#include "trace/follow/followed_files.hpp"
#include "trace/follow/followed_messages.hpp"
#include "trace/follow/occurrences.hpp"
#include "trace/traffic/secrets.hpp"

namespace piccolo::sim {
namespace {

constexpr std::size_t steps_of_failure = 14;
constexpr std::size_t steps_on_request = 60;

// Passes the events of one run to the parts that log steps.
class Follower final : public ValueFollower {
 public:
  explicit Follower(std::string value) : value_(std::move(value)) {}

  ValuePath path(const RunResult& run, bool is_brief) override {
    if (!log_) return {value_, "the run ended before it began"};
    return choose_steps(*log_, run.totals.faults, is_brief ? steps_of_failure : steps_on_request);
  }

  LogLevel level() const noexcept override { return LogLevel::debug; }
  void follow(World& world) override {
    log_.emplace(world, value_);
    messages_.emplace(*log_);
    files_.emplace(*log_);
    world.watch_trace(this);
  }
  void messages_described(
      const std::vector<piccolo::detail::MessageDescriber>& describers) override {
    texts_ = piccolo::detail::MessageTexts(describers, true);
  }
  // What happens when the programs are stopped explains nothing.
  void run_failed() override { has_failed_ = true; }

  void connected(const StreamEnd& end) override { messages_->opened(end); }
  void accepted(const StreamEnd& end) override { messages_->opened(end); }
  void write_shortened(const StreamEnd& /*end*/, std::span<const std::byte> offered) override {
    texts_.write_shortened(offered);
  }
  void wrote(const StreamEnd& end, std::span<const std::byte> bytes) override {
    texts_.wrote(end, bytes);
    for (const auto& message : texts_.last_messages()) messages_->wrote(end, message);
  }
  void read(const StreamEnd& end, std::span<const std::byte> bytes) override {
    if (bytes.empty()) return messages_->ended(end, "reads the end of its connection to");
    messages_->read(end, bytes.size());
  }
  void stream_failed(const StreamEnd& end, const std::error_code& code) override {
    messages_->ended(end, "gets " + std::string(error_name(code)) + " on its connection to");
  }
  void closed(const StreamEnd& end) override {
    if (has_failed_) return;
    const LoggedStep* const outage = log_->last_outage(log_->world.process_host(end.process));
    const bool is_killed = outage != nullptr && outage->at == log_->world.now();
    messages_->ended(end, is_killed ? "loses its connection to" : "closes its connection to");
  }
  void datagram_sent(ProcessId process, const Endpoint& from, const Endpoint& to,
                     std::span<const std::byte> bytes) override {
    texts_.datagram_sent(from, to, bytes);
    for (const auto& message : texts_.last_messages())
      messages_->datagram_sent(process, to, message, hash_bytes(bytes));
  }
  void datagram_received(ProcessId process, const Endpoint& /*from*/, const Endpoint& /*to*/,
                         std::span<const std::byte> bytes) override {
    messages_->datagram_received(process, hash_bytes(bytes));
  }

  void storage_used(ProcessId process, std::string_view path, const StorageRequest& request,
                    const std::error_code& code) override {
    files_->used(process, path, request, code);
  }
  void disk_lost(ProcessId process, std::string_view /*what*/) override {
    files_->check_after_fault(process);
  }
  void disk_damaged(ProcessId process, std::string_view /*what*/) override {
    files_->check_after_fault(process);
  }
  void process_started(ProcessId process) override { files_->check_after_fault(process); }
  void process_ended(ProcessId process, bool killed) override;

  void logged(ProcessId process, LogLevel /*level*/, std::string_view text) override {
    add_line(process, text);
  }
  void program_wrote(ProcessId process, const ProgramLine& line) override {
    if (line.is_in_checks_file) add_line(process, line.text);
  }

  void fault_began(const Fault& fault, const FaultScene& scene, TimePoint until) override;
  void fault_ended(const Fault& /*fault*/, const FaultScene& /*scene*/) override {}
  void recorded(std::uint64_t /*number*/, const TraceEvent& event) noexcept override {
    constexpr std::uint64_t hup_begins = 2 * static_cast<std::uint64_t>(FaultKind::hup) + 1;
    if (event.kind != EventKind::fault || event.a != hup_begins || last_hup_ == nullptr) return;
    last_hup_->connection = event.subject;
    last_hup_->until = std::max(last_hup_->until, event.at);
  }

 private:
  void add_line(ProcessId process, std::string_view text);

  std::string value_;
  std::optional<StepLog> log_;
  std::optional<FollowedMessages> messages_;
  std::optional<FollowedFiles> files_;
  piccolo::detail::MessageTexts texts_;
  LoggedStep* last_hup_ = nullptr;
  std::size_t lines_ = 0;
  std::size_t checks_ = 0;
  bool has_failed_ = false;
};

void Follower::add_line(ProcessId process, std::string_view text) {
  constexpr std::size_t lines_max = 100;
  constexpr std::size_t essential_checks = 2;
  if (find_value(text, value_, false) == std::string_view::npos) return;
  const PrintedChecks::Line kind = printed_checks().classify(text);
  const bool is_check = kind != PrintedChecks::Line::ordinary;
  if ((is_check ? ++checks_ : ++lines_) > lines_max) return;
  const bool is_essential = kind == PrintedChecks::Line::check && checks_ <= essential_checks;
  log_->add(PathStep::Kind::output, process, log_->short_text(traffic::masked(text)),
            is_essential ? StepRank::essential : StepRank::minor);
}

void Follower::fault_began(const Fault& fault, const FaultScene& scene, TimePoint until) {
  LoggedStep& step = log_->add(PathStep::Kind::fault, std::nullopt,
                               one_line(describe(fault, scene)), StepRank::unrelated);
  step.fault = fault.kind;
  step.until = until;
  for (const std::uint32_t subject : fault.subjects) {
    if (is_id(subject)) step.hosts.push_back(host_of_subject(subject, fault, scene));
  }
  if (fault.kind == FaultKind::hup) last_hup_ = &step;
}

// The first outage of a host after it got the value may have dropped it from memory.
void Follower::process_ended(ProcessId process, bool killed) {
  constexpr Duration still_working = std::chrono::seconds(2);
  World& world = log_->world;
  const HostId host = world.process_host(process);
  LoggedStep* const outage = log_->last_outage(host);
  if (outage == nullptr) return;
  const bool is_by_fault =
      (killed && outage->at == world.now()) || outage->stops_programs_at(world.now());
  if (!is_by_fault || std::exchange(outage->has_killed, true)) return;
  std::optional<TimePoint> got_at;
  bool has_passed_on = false;
  for (const LoggedStep& step : log_->steps | std::views::reverse) {
    if (std::ranges::count(step.hosts, host) == 0 || &step == outage) continue;
    if (step.has_killed) break;
    if (step.kind != PathStep::Kind::message) continue;
    has_passed_on |= step.hosts.front() == host && step.needs_reply;
    if (step.hosts.back() == host && step.read_at && !got_at) got_at = step.read_at;
  }
  if (!got_at) return;
  if (files_->has_copy(host)) {
    outage->rank = StepRank::minor;
  } else if (!has_passed_on) {
    outage->rank = StepRank::important;
    log_->add(PathStep::Kind::loss, process,
              "loses its memory; none of its files has the value as plain text",
              StepRank::important);
  } else if (world.now() - *got_at < still_working) {
    outage->rank = StepRank::useful;
  }
}

}  // namespace

std::unique_ptr<ValueFollower> follower_of(std::string value) {
  return std::make_unique<Follower>(std::move(value));
}

}  // namespace piccolo::sim
