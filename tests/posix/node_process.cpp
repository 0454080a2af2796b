#include "node_process.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <span>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "piccolo/core/endpoint.hpp"
#include "piccolo/net_sim/host_state.hpp"

namespace piccolo::test {
namespace {

constexpr std::string_view config_file = "node.toml";

std::string in_milliseconds(Duration time) {
  return fmt::format("\"{}ms\"", time / std::chrono::milliseconds(1));
}

std::string to_toml(const StoreConfig& store) {
  if (store.folder.empty()) return {};
  return fmt::format(
      "[store]\nfolder = \"/{}\"\nclient_host = \"{}\"\nclient_port = {}\npassword = \"{}\"\n"
      "heartbeat = {}\nleader_timeout = {}\nrequest_timeout = {}\nlog_bytes = {}\n"
      "[tls]\nmembers = \"off\"\nclients = \"off\"\n",
      store.folder, store.client_host, store.client_port, store.password,
      in_milliseconds(store.heartbeat), in_milliseconds(store.leader_timeout),
      in_milliseconds(store.request_timeout), store.log_bytes);
}

std::string to_toml(const NodeConfig& config) {
  const TimingConfig& timing = config.timing;
  const LimitsConfig& limits = config.limits;
  std::string hosts;
  for (const HostPort& each : config.discovery.hosts)
    hosts += fmt::format("\"{}\", ", each.to_string());
  return fmt::format(
      "[discovery]\nhosts = [{}]\nbind_host = \"{}\"\nbind_port = {}\n"
      "[timing]\nretry = {}\nretry_max = {}\nretry_jitter_percent = {}\nhold = {}\n"
      "connect_timeout = {}\nreply_timeout = {}\nidle_timeout = {}\n"
      "[limits]\nmessage_bytes = {}\nmessages = {}\nbuffer_bytes = {}\nconnections_max = {}\n{}",
      hosts, config.discovery.bind_host, config.discovery.bind_port, in_milliseconds(timing.retry),
      in_milliseconds(timing.retry_max), timing.retry_jitter_percent, in_milliseconds(timing.hold),
      in_milliseconds(timing.connect_timeout), in_milliseconds(timing.reply_timeout),
      in_milliseconds(timing.idle_timeout), limits.message_bytes, limits.messages,
      limits.buffer_bytes, limits.connections_max, to_toml(config.store));
}

// All nodes of a host have the same configuration.
Task<Result<void>> write_config(Env& env, std::string text) {
  use_files_of_host(env);
  Result<File> file = co_await env.storage.open(config_file, OpenMode::create);
  if (!file) co_return std::unexpected(file.error());
  co_return co_await file->write_at(0, std::as_bytes(std::span(text)));
}

}  // namespace

posix::Executable node_executable(std::vector<std::string> more_arguments) {
  posix::Executable node;
  node.path = std::filesystem::read_symlink("/proc/self/exe").parent_path() / "piccolo";
  node.arguments = {"node", "--config", fmt::format("/{}", config_file)};
  node.arguments.insert(node.arguments.end(), more_arguments.begin(), more_arguments.end());
  node.busy_max = std::chrono::milliseconds(100);
  return node;
}

Task<NodeEnd> run_node_once(Env& env, NodeConfig config, const posix::Executable* what) {
  posix::Executable node = *what;
  int code = 0;
  NodeEnd end;
  node.ended = [&code](int result) { code = result; };
  node.printed = [&end, what](std::string_view line) {
    end.last_line = line;
    if (what->printed) what->printed(line);
  };
  const Result<void> written = co_await write_config(env, to_toml(config));
  if (written) {
    const Program program = posix::executable(std::move(node));
    Task<void> once = program(env);
    co_await std::move(once);
  }
  const TimePoint ended = env.clock.now();
  const Result<void> slept = co_await env.clock.sleep_for(std::chrono::milliseconds(500));
  end.was_canceled = !slept;
  const bool was_asked_to_stop = !slept && env.clock.now() == ended;
  const bool has_started = !end.last_line.empty();  // it handles signals before its first line
  // A fault of the disk can end it while it is asked to stop.
  const bool disk_failed = code == 1 && end.last_line.contains("the disk failed");
  if (has_started && was_asked_to_stop && code != 0 && !disk_failed)
    throw std::runtime_error(fmt::format("SIGTERM ended it with exit code {}", code));
  if (has_started && !was_asked_to_stop && code == 0)
    throw std::runtime_error("it ended by itself with exit code 0");
  co_return end;
}

}  // namespace piccolo::test
