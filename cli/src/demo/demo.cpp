#include "demo/demo.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

#include "cluster/cluster_status.hpp"
#include "piccolo/os/descriptor_io.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::cli {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Duration tick = milliseconds(200);
constexpr Duration start_patience = seconds(30);
constexpr milliseconds stop_timeout = seconds(5);
constexpr Duration restart_delay = seconds(3);

// Nobody may read it, and then the demo goes on.
void say(const std::string& text) {
  static_cast<void>(std::fputs((text + "\n").c_str(), stdout));
  static_cast<void>(std::fflush(stdout));
}

// By its real path, so that tools such as ps show its name, unless the file has been replaced.
std::string own_program() {
  constexpr const char* link = "/proc/self/exe";
  std::error_code error;
  const std::filesystem::path path = std::filesystem::canonical(link, error);
  return error ? link : path.string();
}

std::string ending_of(int status) {
  if (!WIFSIGNALED(status)) return fmt::format("ended with exit code {}", WEXITSTATUS(status));
  return fmt::format("was killed by SIG{}", ::sigabbrev_np(WTERMSIG(status)));
}

}  // namespace

Demo::Demo(Env& env, const DemoFolder& folder, std::string program)
    : env_(env), folder_(folder), program_(std::move(program)), ports_(env, folder) {}

Demo::~Demo() {
  // All at once. The destructors kill those that do not end in time.
  for (const Node& node : nodes_) {
    if (!node.process) continue;
    node.process->signal(SIGTERM);
    node.process->signal(SIGCONT);  // somebody may have paused it
  }
  for (Node& node : nodes_) {
    if (node.process) node.process->ends_within(stop_timeout);
  }
}

void Demo::start(std::size_t index) {
  const std::string name = demo_nodes[index];
  const std::string log = folder_.log(name);
  try {
    const os::FileDescriptor output(
        ::open(log.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0666));
    if (!output.valid()) os::throw_errno(log);
    nodes_[index].process.emplace(
        os::Command{.arguments = {"piccolo", "node", "-c", name + ".toml"},
                    .program = own_program(),
                    .directory = folder_.path(),
                    .output = output.get(),
                    .errors = output.get(),
                    .has_own_group = true});
  } catch (const std::system_error& error) {
    throw sim::UsageError(fmt::format("{} cannot run: {}", name, error.what()));
  }
}

// Why the node ended by itself: the error that it printed last.
std::string Demo::reason(std::size_t index) const {
  std::string line = folder_.last_log_line(demo_nodes[index]);
  constexpr std::string_view program = "piccolo node: ";
  return line.starts_with(program) ? line.substr(program.size()) : line;
}

Task<void> Demo::run() {
  for (std::size_t index = 0; index < nodes_.size(); ++index) start(index);
  const bool is_ready = co_await wait_for_leader();
  if (!is_ready) co_return;
  introduce();
  for (;;) {
    const auto slept = co_await env_.clock.sleep_for(tick);
    if (!slept) co_return;
    for (std::size_t index = 0; index < nodes_.size(); ++index) restart_if_ended(index);
    const auto old_leader = leader_;
    co_await look();
    tell_changes(old_leader);
  }
}

Task<bool> Demo::wait_for_leader() {
  const TimePoint end = env_.clock.now() + start_patience;
  for (;;) {
    const bool is_ready = co_await look();
    if (is_ready) co_return true;
    for (std::size_t index = 0; index < nodes_.size(); ++index) {
      if (!nodes_[index].process->has_ended()) continue;
      throw sim::UsageError(fmt::format("{} did not start: {}", demo_nodes[index], reason(index)));
    }
    if (env_.clock.now() >= end) {
      throw sim::UsageError(
          fmt::format("the nodes have no leader after {} s; the last line of {}.log is: {}",
                      start_patience / seconds(1), demo_nodes[0], reason(0)));
    }
    const auto slept = co_await env_.clock.sleep_for(tick);
    if (!slept) co_return false;
  }
}

void Demo::introduce() const {
  std::string text = fmt::format(
      "Three members of a replicated store are running on this machine. Their files are in {}.\n\n "
      " node  clients         process\n",
      folder_.path().string());
  for (std::size_t index = 0; index < nodes_.size(); ++index) {
    text += fmt::format("  {:<6}127.0.0.1:{}  {}\n", demo_nodes[index], ports_.for_clients(index),
                        nodes_[index].process->id());
  }
  const std::uint16_t port = ports_.for_clients(0);
  const std::size_t leader = leader_.value_or(0);
  text += fmt::format(
      "\n{} is the leader. Try in another terminal:\n\n  redis-cli -p {} SET color green\n  "
      "redis-cli -p {} GET color\n  {} status 127.0.0.1:{}\n  kill -9 {}   # the leader; no data "
      "is lost\n\nCtrl-C stops the demo.",
      demo_nodes[leader], port, ports_.for_clients(2), program_, port,
      nodes_[leader].process->id());
  say(text);
}

void Demo::restart_if_ended(std::size_t index) {
  Node& node = nodes_[index];
  if (!node.process) {
    if (env_.clock.now() >= node.start_at) start(index);
    return;
  }
  if (!node.process->has_ended()) return;
  const int status = node.process->status();
  std::string ending =
      fmt::format("{} (process {}) {}", demo_nodes[index], node.process->id(), ending_of(status));
  if (WIFEXITED(status) && WEXITSTATUS(status) != 0)
    ending = fmt::format("{} cannot run: {}", demo_nodes[index], reason(index));
  node.process.reset();
  node.start_at = env_.clock.now() + restart_delay;
  // A node that cannot run fails again and again.
  if (node.ending != ending)
    say(fmt::format("{}. It restarts in {} s.", ending, restart_delay / seconds(1)));
  node.ending = std::move(ending);
}

Task<bool> Demo::look() {
  std::vector<StatusRow> rows;
  rows.reserve(nodes_.size());
  for (std::size_t index = 0; index < nodes_.size(); ++index) {
    rows.push_back({"", HostPort("127.0.0.1", ports_.for_clients(index)), std::nullopt, ""});
  }
  co_await ask_cluster(env_, Login(), &rows);
  const StatusRow* const leader = leader_of(rows);
  for (std::size_t index = 0; index < nodes_.size(); ++index) {
    const HostPort clients("127.0.0.1", ports_.for_clients(index));
    const auto row = std::ranges::find(rows, std::optional(clients), &StatusRow::clients);
    nodes_[index].answers = row->info.has_value();
    if (leader == &*row) leader_ = index;
  }
  if (leader == nullptr) co_return false;
  const bool agreed = std::ranges::all_of(rows, [leader](const StatusRow& row) {
    return row.info && row.info->leader == leader->address;
  });
  co_return agreed;
}

void Demo::tell_changes(std::optional<std::size_t> old_leader) {
  if (leader_ != old_leader) say(fmt::format("{} is the leader now.", demo_nodes[*leader_]));
  for (std::size_t index = 0; index < nodes_.size(); ++index) {
    Node& node = nodes_[index];
    if (node.ending.empty() || !node.answers || !node.process) continue;
    say(fmt::format("{} is back: process {}.", demo_nodes[index], node.process->id()));
    node.ending.clear();
  }
}

}  // namespace piccolo::cli
