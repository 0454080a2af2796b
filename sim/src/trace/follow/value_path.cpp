#include "trace/follow/value_path.hpp"

#include <algorithm>
#include <deque>
#include <tuple>
#include <utility>
#include <vector>

#include "piccolo/core/error.hpp"
#include "piccolo/sim/detail/message_texts.hpp"
#include "run/failure_words.hpp"
#include "run/printed_checks.hpp"
#include "trace/follow/chosen_steps.hpp"
#include "trace/follow/followed_files.hpp"
#include "trace/follow/followed_messages.hpp"
#include "trace/follow/occurrences.hpp"
#include "trace/traffic/secrets.hpp"

namespace piccolo::sim {
namespace {

// The parts that log the steps of one value.
struct ValueTrail {
  ValueTrail(World& world, const RunFaults& faults, const std::string& value)
      : log(world, faults, value) {}

  void add_line(ProcessId process, std::string_view text);

  StepLog log;
  BlindSpots blind_spots{log};
  FollowedMessages messages{log, blind_spots};
  FollowedFiles files{log, blind_spots};
  std::size_t lines = 0;
  std::size_t checks = 0;
};

void ValueTrail::add_line(ProcessId process, std::string_view text) {
  constexpr std::size_t lines_max = 100;
  constexpr std::size_t essential_checks = 2;
  if (find_value(text, log.value, false) == std::string_view::npos) return;
  const PrintedChecks::Line kind = printed_checks().classify(text);
  const bool is_check = kind != PrintedChecks::Line::ordinary;
  if ((is_check ? ++checks : ++lines) > lines_max) return;
  const bool is_essential = kind == PrintedChecks::Line::check && checks <= essential_checks;
  blind_spots.shows(process, false);
  log.add(PathStep::Kind::output, process, log.short_text(traffic::masked(text)),
          is_essential ? StepRank::essential : StepRank::minor);
}

// How well a word of a failure stands for one piece of data; less is better. Nothing if it is not
// in the traffic, or belongs to the protocol: to its errors, routine headers or commands, or to
// more messages than a path can tell.
std::optional<std::tuple<bool, bool, std::size_t>> fitness_of_word(const StepLog& log) {
  const auto has_word = [](const LoggedStep& step) { return step.attempt > 0; };
  const auto first = std::ranges::find_if(log.steps, has_word);
  if (first == log.steps.end() || first->is_error) return std::nullopt;
  const std::size_t at = find_value(first->text, log.value, false);
  const WordKind kind = kind_of_word(log.value);
  if (kind == WordKind::identifier) {
    const bool is_encoded = first->is_binary || first->remark.starts_with("in ");
    if (at == std::string_view::npos && !is_encoded) return std::nullopt;
  } else {
    const bool is_command = at == 0 && first->text.starts_with(log.value + " ");
    const auto messages = static_cast<std::size_t>(std::ranges::count_if(log.steps, has_word));
    if (at == std::string_view::npos || is_command || messages > PathOptions::steps_of_failure ||
        (kind == WordKind::number && first->is_from_server))
      return std::nullopt;
  }
  const bool is_plain = kind != WordKind::identifier;
  return std::tuple(is_plain, is_plain && first->is_from_server, log.occurrences);
}

// Passes the events of one run to the trails.
class Follower final : public ValueFollower {
 public:
  Follower(std::vector<std::string> values, bool chooses)
      : values_(std::move(values)), chooses_(chooses) {}

  std::optional<ValuePath> path(const PathOptions& options) override;

  LogLevel level() const noexcept override { return LogLevel::debug; }
  void follow(World& world) override {
    world_ = &world;
    faults_.emplace(world);
    for (const std::string& value : values_) trails_.emplace_back(world, *faults_, value);
    world.watch_trace(this);
  }
  void messages_described(
      const std::vector<piccolo::detail::MessageDescriber>& describers) override {
    texts_ = piccolo::detail::MessageTexts(describers, true);
  }
  // What happens when the programs are stopped explains nothing.
  void run_failed() override { has_failed_ = true; }

  void connected(const StreamEnd& end) override {
    for (ValueTrail& trail : trails_) trail.messages.opened(end);
  }
  void accepted(const StreamEnd& end) override {
    connected(end);
    for (ValueTrail& trail : trails_) trail.blind_spots.accepted(end);
  }
  void write_shortened(const StreamEnd& /*end*/, std::span<const std::byte> offered) override {
    texts_.write_shortened(offered);
  }
  void wrote(const StreamEnd& end, std::span<const std::byte> bytes) override {
    texts_.wrote(end, bytes);
    for (ValueTrail& trail : trails_) {
      for (const auto& message : texts_.last_messages()) trail.messages.wrote(end, message);
      trail.blind_spots.wrote(end, bytes);
    }
  }
  void read(const StreamEnd& end, std::span<const std::byte> bytes) override {
    if (bytes.empty()) return ended(end, "reads the end of its connection to");
    for (ValueTrail& trail : trails_) trail.messages.read(end, bytes.size());
  }
  void stream_failed(const StreamEnd& end, const std::error_code& code) override {
    ended(end, "gets " + std::string(error_name(code)) + " on its connection to");
  }
  void closed(const StreamEnd& end) override;
  void datagram_sent(ProcessId process, const Endpoint& from, const Endpoint& to,
                     std::span<const std::byte> bytes) override {
    texts_.datagram_sent(from, to, bytes);
    for (ValueTrail& trail : trails_) {
      for (const auto& message : texts_.last_messages())
        trail.messages.datagram_sent(process, to, message, hash_bytes(bytes));
    }
  }
  void datagram_received(ProcessId process, const Endpoint& /*from*/, const Endpoint& /*to*/,
                         std::span<const std::byte> bytes) override {
    for (ValueTrail& trail : trails_) trail.messages.datagram_received(process, hash_bytes(bytes));
  }

  void storage_used(ProcessId process, std::string_view path, const StorageRequest& request,
                    const std::error_code& code) override {
    for (ValueTrail& trail : trails_) trail.files.used(process, path, request, code);
  }
  void disk_lost(ProcessId process, std::string_view what) override {
    const RunFault* const fault = faults_->disk_lost(process, what);
    for (ValueTrail& trail : trails_) trail.files.disk_changed(process, what, fault);
  }
  void disk_damaged(ProcessId process, std::string_view what) override {
    const RunFault* const fault = faults_->disk_damaged(process, what);
    for (ValueTrail& trail : trails_) trail.files.disk_changed(process, what, fault);
  }
  void process_started(ProcessId process) override {
    faults_->process_started(process);
    for (ValueTrail& trail : trails_) trail.files.process_started(process);
  }
  void program_exited(ProcessId process, int /*code*/) override {
    for (ValueTrail& trail : trails_) trail.blind_spots.process_ended(process);
  }
  void program_started(ProcessId process) override { faults_->process_started(process); }
  void process_ended(ProcessId process, bool killed) override {
    const RunFault* const fault = has_failed_ ? nullptr : faults_->process_ended(process, killed);
    for (ValueTrail& trail : trails_) {
      trail.files.process_ended(process, fault);
      trail.blind_spots.process_ended(process);
    }
  }

  void logged(ProcessId process, LogLevel /*level*/, std::string_view text) override {
    for (ValueTrail& trail : trails_) trail.add_line(process, text);
  }
  void program_wrote(ProcessId process, const ProgramLine& line) override {
    if (line.is_in_checks_file) logged(process, LogLevel::info, line.text);
  }

  void fault_began(const Fault& fault, const FaultScene& scene, TimePoint until) override {
    faults_->began(fault, scene, until);
  }
  void fault_ended(const Fault& /*fault*/, const FaultScene& /*scene*/) override {}
  void recorded(std::uint64_t /*number*/, const TraceEvent& event) noexcept override {
    faults_->recorded(event);
  }

 private:
  void ended(const StreamEnd& end, std::string_view how) {
    for (ValueTrail& trail : trails_) trail.messages.ended(end, how);
  }

  const std::vector<std::string> values_;
  const bool chooses_;
  const World* world_ = nullptr;
  std::optional<RunFaults> faults_;
  std::deque<ValueTrail> trails_;
  piccolo::detail::MessageTexts texts_;
  bool has_failed_ = false;
};

void Follower::closed(const StreamEnd& end) {
  if (has_failed_) return;
  const RunFault* const last = faults_->all().empty() ? nullptr : &faults_->all().back();
  const bool is_killed = last != nullptr && last->at == world_->now() &&
                         std::ranges::count(last->hosts, world_->process_host(end.process)) > 0;
  ended(end, is_killed ? "loses its connection to" : "closes its connection to");
}

std::optional<ValuePath> Follower::path(const PathOptions& options) {
  const auto path_of = [&options](ValueTrail& trail) {
    return choose_steps(trail.log, options, trail.blind_spots.encrypted_links());
  };
  if (!chooses_ && trails_.empty())
    return ValuePath{values_.front(), "the run ended before it began"};
  if (!chooses_) return path_of(trails_.front());
  std::optional<ValuePath> best;
  std::optional<std::tuple<bool, bool, std::size_t>> best_fitness;
  for (ValueTrail& trail : trails_) {
    const auto fitness = fitness_of_word(trail.log);
    if (!fitness || (best && *fitness >= *best_fitness)) continue;
    ValuePath each = path_of(trail);
    if (each.steps.empty()) continue;
    best = std::move(each);
    best_fitness = fitness;
  }
  return best;
}

}  // namespace

std::unique_ptr<ValueFollower> follower_of(const std::string& value,
                                           std::span<const std::string> words) {
  if (!value.empty()) return std::make_unique<Follower>(std::vector{value}, false);
  return std::make_unique<Follower>(std::vector(words.begin(), words.end()), true);
}

}  // namespace piccolo::sim
