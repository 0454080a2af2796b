#include "cluster.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/wait.h>

#include <array>
#include <csignal>
#include <fstream>
#include <string_view>
#include <utility>

#include "piccolo/core/error.hpp"
#include "piccolo/os/descriptor_io.hpp"
#include "store/connection.hpp"

namespace piccolo::store_real {
namespace {

constexpr std::uint16_t member_port = 19919;
constexpr std::uint16_t client_port = 6379;

// Short time-outs, and a log that is often replaced by a snapshot.
constexpr std::string_view configuration = R"([discovery]
hosts = [{}]
bind_host = "{}"

[store]
folder = "{}"
client_host = "{}"
password = "{}"
heartbeat = "20ms"
leader_timeout = "200ms"
request_timeout = "2s"
log_bytes = 5000

[tls]
members = "off"
clients = "off"
)";

}  // namespace

Cluster::Cluster(std::string program, std::vector<Machine> machines, const netns::Namespace* home)
    : program_(std::move(program)),
      machines_(std::move(machines)),
      home_(home),
      processes_(machines_.size()) {
  std::string hosts;
  for (std::size_t node = 0; node < size(); ++node) hosts += fmt::format("\"{}\", ", member(node));
  for (std::size_t node = 0; node < size(); ++node) {
    const std::string address = machines_[node].address.to_string();
    std::ofstream(file(node, "toml"))
        << fmt::format(configuration, hosts, address, machines_[node].folder, address, password);
    start(node);
  }
}

std::vector<Endpoint> Cluster::for_clients() const {
  std::vector<Endpoint> all;
  for (const Machine& machine : machines_) all.emplace_back(machine.address, client_port);
  return all;
}

std::string Cluster::member(std::size_t node) const {
  return fmt::format("{}:{}", machines_[node].address.to_string(), member_port);
}

std::string Cluster::file(std::size_t node, const char* type) const {
  return fmt::format("{}/n{}.{}", files_.path(), node + 1, type);
}

void Cluster::start(std::size_t node) {
  if (processes_[node]) return;
  const os::FileDescriptor log(
      ::open(file(node, "log").c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0666));
  if (!log.valid()) os::throw_errno("the log of a member");
  const netns::Namespace* const net = machines_[node].net;
  if (net != nullptr) net->enter();
  processes_[node].emplace(os::Command{.arguments = {program_, "node", "-c", file(node, "toml")},
                                       .output = log.get(),
                                       .errors = log.get()});
  if (net != nullptr) home_->enter();
}

void Cluster::kill(std::size_t node) { processes_[node].reset(); }

void Cluster::pause(std::size_t node) const {
  if (processes_[node]) processes_[node]->signal(SIGSTOP);
}

bool Cluster::is_paused(std::size_t node) const {
  if (!processes_[node]) return false;
  siginfo_t state{};
  const auto process = static_cast<id_t>(processes_[node]->id());
  return ::waitid(P_PID, process, &state, WSTOPPED | WNOHANG | WNOWAIT) == 0 && state.si_pid != 0;
}

void Cluster::resume(std::size_t node) const {
  if (processes_[node]) processes_[node]->signal(SIGCONT);
}

std::string Cluster::failure(std::size_t node) {
  if (!processes_[node] || !processes_[node]->has_ended()) return {};
  processes_[node].reset();
  std::ifstream log(file(node, "log"));
  std::string last = "no log";
  for (std::string line; std::getline(log, line);) last = line;
  return last;
}

Task<store::ReplyValue> ask(Env& env, Endpoint node, std::vector<std::string> words) {
  const std::vector<std::string_view> arguments(words.begin(), words.end());
  std::string request;
  store::append_request(request, {"AUTH", password});
  store::append_request(request, arguments);
  sim::StoreConnection connection(env);
  std::vector<store::ReplyValue> replies;
  const auto opened = co_await connection.open(node, request_timeout);
  if (!opened) co_return store::ReplyValue();
  const auto done = co_await connection.exchange(std::move(request), 2, request_timeout, &replies);
  if (!done) co_return store::ReplyValue();
  co_return std::move(replies.back());
}

Task<bool> reports(Env& env, Endpoint node, const char* text) {
  std::vector<std::string> info{"INFO"};
  const store::ReplyValue reply = co_await ask(env, node, std::move(info));
  co_return reply.text.contains(text);
}

Task<bool> is_leader(Env& env, Endpoint node) { return reports(env, node, "role:leader"); }

Task<void> make_leader(Env& env, const Cluster* cluster, std::size_t node) {
  for (const std::vector<Endpoint> nodes = cluster->for_clients();;) {
    for (const Endpoint& each : nodes) {
      std::vector<std::string> command{"MEMBER", "LEAD", cluster->member(node)};
      const store::ReplyValue ignored = co_await ask(env, each, std::move(command));
      static_cast<void>(ignored);
    }
    const bool leads = co_await is_leader(env, nodes[node]);
    if (leads) co_return;
    const auto slept = co_await env.clock.sleep_for(std::chrono::milliseconds(50));
    if (!slept) co_return;
  }
}

}  // namespace piccolo::store_real
