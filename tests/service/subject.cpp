// Real nodes for process_test.py and stream_protocol_test.py: `service_subject CASE [ARGUMENT...]`.

#include <fmt/ranges.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <fstream>
#include <iostream>
#include <map>
#include <thread>

#include "piccolo/core/offload.hpp"
#include "piccolo/core/reload_signal.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/serve_options.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/rpc/rpc.hpp"
#include "piccolo/rpc/streams.hpp"
#include "piccolo/tls/tls.hpp"

namespace {

using namespace piccolo;
using namespace std::chrono_literals;
using Words = std::vector<std::string>;

void say(const std::string& line) { std::cout << line << '\n' << std::flush; }

Listener announced_listener(Env& env) {
  Listener listener = env.network.listen(Endpoint(Address::v4(127, 0, 0, 1), 0)).value();
  say(std::to_string(listener.local_endpoint().port));
  return listener;
}

Task<void> wait_for(Changes& changes) { co_await changes.wait(); }

Task<void> use_from_thread(Env& env, const Words& words) {
  Listener listener = announced_listener(env);
  Changes changes;
  Scope scope(env.executor);
  scope.spawn(wait_for(changes));
  co_await env.clock.sleep_for(0s);
  std::jthread([&] {
    if (words.at(1) == "notify") changes.notify();
    if (words.at(1) == "spawn") scope.spawn(wait_for(changes));
    if (words.at(1) == "close") listener.close();
  }).join();
}

void never_return() {
  say("stuck");
  for (;;) ::pause();
}

Task<void> get_stuck(Env& env, const Words& words) {
  if (words.at(1) == "loop") never_return();
  co_await offload(env, &never_return);
}

Task<void> compact_slowly() {
  std::this_thread::sleep_for(RealOptions().slow_task_time + 50ms);
  co_return;
}

Task<void> hold_loop(Env& env, const Words& /*words*/) {
  co_await with_timeout(env.clock, 1h, compact_slowly());
}

// A second after two signals that stop it, a process would be ended by force.
Task<void> count_reloads(Env& env, const Words& /*words*/) {
  ReloadSignal reloads(env);
  for (Result<void> signaled; signaled;) {
    std::ifstream timers("/proc/self/timers");
    say(timers.peek() == EOF ? "waiting" : "doomed");
    signaled = co_await reloads.wait();
  }
}

void start_program() {
  std::array<int, 2> ends{};
  if (::pipe(ends.data()) != 0 || ::close(ends[0]) != 0 || ::write(ends[1], "x", 1) >= 0) return;
  Words words{"grep", "^Sig[BI]", "/proc/self/status"};
  std::array<char*, 4> arguments{words[0].data(), words[1].data(), words[2].data(), nullptr};
  pid_t child = 0;
  if (::posix_spawnp(&child, "grep", nullptr, nullptr, arguments.data(), environ) == 0)
    ::waitpid(child, nullptr, 0);
}

Task<void> offload_program(Env& env, const Words& /*words*/) {
  co_await offload(env, &start_program);
}

Task<void> obey(Stream stream) {
  co_await stream.write_line(fmt::format(
      "hello {} {}", fmt::join(tls::Tls::peer_names(stream), ","), tls::Tls::protocol(stream)));
  const auto line = co_await stream.read_line();
  if (line && *line != "files") throw std::runtime_error(*line);
  std::array<std::ifstream, 20> files;
  for (std::ifstream& each : files) each.open("/dev/null");
  const std::string reply = files.back().is_open() ? "opened" : "failed";
  co_await stream.write_line(reply);
}

// serve [AUTHORITY CERTIFICATE KEY]
Task<void> serve(Env& env, const Words& words) {
  std::optional<tls::Tls> tls;
  ServeOptions options;
  if (words.size() > 1) {
    const tls::Tls::Options choices{.ciphers = "ECDHE+CHACHA20",
                                    .cipher_suites = "TLS_AES_128_GCM_SHA256",
                                    .protocols = {"h2", "http/1.1"}};
    tls.emplace(env, tls::read_identity(words[1], words.at(2), words.at(3)),
                tls::Clients::certified, choices);
    options.wrap = tls->acceptor();
  }
  Task<void> server = serve_connections(env, announced_listener(env), &obey, options);
  co_await std::move(server);
}

struct Chat {
  static constexpr std::string_view name = "Chat";
  using ClientMessage = std::string;
  using ServerMessage = std::string;
  std::string prefix;
  auto fields() { return std::tie(prefix); }
};

Task<void> chat(const Chat& request, rpc::ServerStream<Chat>& stream) {
  for (;;) {
    const Result<std::string> message = co_await stream.receive();
    if (!message) co_return;
    const std::string answer = request.prefix + *message;
    co_await stream.send(answer);
  }
}

Task<void> serve_streams(Env& env, const Words& /*words*/) {
  rpc::Server server(env, {}, {.silence_timeout = 1h});
  server.on_stream<Chat>(&chat);
  co_await server.run(announced_listener(env), 1h);
}

}  // namespace

int main(int argc, char** argv) try {
  const Words words(argv + 1, argv + argc);
  const std::map<std::string, Task<void> (*)(Env&, const Words&)> cases{
      {"thread", &use_from_thread},
      {"hold", &hold_loop},
      {"stuck", &get_stuck},
      {"reloads", &count_reloads},
      {"program", &offload_program},
      {"streams", &serve_streams},
      {"serve", &serve}};
  hold_signals();
  RealWorld world{RealOptions()};
  world.start(0, [&](Env& env) { return cases.at(words.at(0))(env, words); });
  world.run();
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
