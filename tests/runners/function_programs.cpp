// Functions stand wherever executables can, and an Asio server gets the same verdicts as a function
// node and on the bridge.

#include "piccolo/asio.hpp"
// Boost comes after the bridge.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/write.hpp>
#include <iostream>
#include <thread>

#include "piccolo/programs.hpp"
#include "piccolo/sim/run_world.hpp"

namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;
using namespace piccolo;
using namespace std::chrono_literals;

// The first line of the failure, or "passes".
std::string verdict(std::function<void(sim::Simulation&)> build, std::uint64_t seed = 1,
                    FaultSet faults = FaultSet::none(), const std::string& listed = {}) {
  const sim::WorldDescription world{"test", "", {}, std::move(build)};
  sim::Scenario scenario(world);
  scenario.duration = 5s;
  scenario.faults = faults;
  if (!listed.empty()) scenario.listed = {{ListedFault{"the test", listed}}};
  try {
    const auto violation = sim::run_world(world, scenario, seed).violation;
    return violation ? violation->invariant + ": " + violation->failure.headline() : "passes";
  } catch (const std::exception& error) {
    return std::string("refused: ") + error.what();
  }
}

// ---- the same verdicts ----

constexpr std::uint16_t port = 8080;

enum class Bug : std::uint8_t { none, trusts_peer_address, gives_up_after_error };

// Greets each client. It is slow to accept, so that a connection can be reset in its queue.
class Server {
 public:
  Server(asio::io_context& io, std::uint16_t number, Bug bug)
      : acceptor_(io, {tcp::v4(), number}), pause_(io), bug_(bug) {
    accept();
  }

 private:
  void accept() {
    acceptor_.async_accept([this](error_code error, tcp::socket socket) {
      if (error && bug_ == Bug::gives_up_after_error) return;
      if (error) return bug_ == Bug::none ? accept_later() : accept();
      socket.remote_endpoint(error);
      if (error && bug_ == Bug::trusts_peer_address) return;
      const auto kept = std::make_shared<tcp::socket>(std::move(socket));
      asio::async_write(*kept, asio::buffer("hello\n", 6), [kept](error_code, std::size_t) {});
      accept_later();
    });
  }
  void accept_later() {
    pause_.expires_after(1s);
    pause_.async_wait([this](error_code /*canceled*/) { accept(); });
  }

  tcp::acceptor acceptor_;
  asio::steady_timer pause_;
  Bug bug_;
};

Task<void> node(Env& env, Bug bug) {
  bridge::Context io(env);
  const auto server = co_await bridge::make_server<Server>(env, io, port, bug);
  if (server) co_await io.run();
}

template <Bug Planted>
int serve() try {
  asio::io_context io;
  const auto keeps_running = asio::make_work_guard(io);
  const Server server(io, port, Planted);
  io.run();
  return 0;
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}

Task<bool> is_greeted(Env& env) {
  auto stream = co_await env.network.connect("server", port);
  if (!stream) co_return false;
  const auto line = co_await stream->read_line();
  co_return line.has_value();
}

Task<void> visit(Env& env, const sim::Simulation* sim, bool* is_served) {
  for (Result<void> slept; slept;) {
    slept = co_await env.clock.sleep_for(100ms);
    const bool is_after_faults = sim->healed();
    const auto greeted = co_await with_timeout(env.clock, 20s, is_greeted(env));
    *is_served |= is_after_faults && greeted.value_or(false);
  }
}

template <Bug Planted>
void expect_from_both(bool passes, std::uint64_t seed, FaultSet faults, const std::string& listed) {
  for (const bool is_bridged : {true, false}) {
    const auto build = [is_bridged](sim::Simulation& sim) {
      const HostId host = sim.add_host("server");
      if (is_bridged) {
        sim.add_node(host, "server", [](Env& env) { return node(env, Planted); });
      } else {
        programs::add_node(sim, host, "server", &serve<Planted>);
      }
      bool& is_served = sim.keep<bool>(false);
      sim.add_client("client", [&](Env& env) { return visit(env, &sim, &is_served); });
      sim.eventually("serves", 2min, [&is_served] { return is_served; });
    };
    const std::string got = verdict(build, seed, faults, listed);
    EXPECT_EQ(got.substr(0, 6), passes ? "passes" : "serves")
        << got << "; bridged: " << is_bridged << ", seed " << seed << ", " << listed;
  }
}

TEST(SameVerdicts, ForEachBugAndFault) {
  const std::string reset = "1800ms hang up (RST) on a stream client <-> server #1";
  const std::string no_descriptors = "2s server has no descriptors for 2s";
  for (const std::string& fault : {std::string(), reset, no_descriptors}) {
    expect_from_both<Bug::none>(true, 1, FaultSet::none(), fault);
    expect_from_both<Bug::trusts_peer_address>(fault != reset, 1, FaultSet::none(), fault);
    expect_from_both<Bug::gives_up_after_error>(fault != no_descriptors, 1, FaultSet::none(),
                                                fault);
  }
}

TEST(SameVerdicts, TheCorrectServerPassesUnderDefaultFaults) {
  for (std::uint64_t seed = 1; seed <= 100; ++seed)
    expect_from_both<Bug::none>(true, seed, FaultSet::all(), {});
}

// ---- functions as programs ----

int say(int argc, char** argv) {
  for (const char* each : std::span(argv, static_cast<std::size_t>(argc)).subspan(1))
    std::cout << each << '\n';
  std::cout.flush();
  return 0;
}

int say_and_stay(int argc, char** argv) { return say(argc, argv) + ::pause(); }

std::string verdict_of_node(const programs::NodeOptions& options, const std::string& line) {
  return verdict([&](sim::Simulation& sim) {
    programs::add_node(sim, sim.add_host("n"), "n", {&say_and_stay, {line}}, options);
  });
}

TEST(Functions, TheLinesOfANodeOnlyCountIfItAsks) {
  EXPECT_EQ(verdict_of_node({}, "@fail broken: it is"), "passes");
  EXPECT_EQ(verdict_of_node({.checks = true}, "@fail broken: it is"), "broken: n: it is");
  EXPECT_EQ(verdict_of_node({.never_prints = "FAT.L"}, "fine"), "passes");
  EXPECT_EQ(verdict_of_node({.never_prints = "FAT.L"}, "FATAL"), "never_prints: n printed `FATAL`");
  EXPECT_TRUE(verdict_of_node({.never_prints = "("}, "fine").contains("n: `never_prints`: "));
}

TEST(Functions, FinalSeesWhatSetupAndClientsHaveAcknowledged) {
  const auto with_final = [](const std::string& line) {
    return verdict([&](sim::Simulation& sim) {
      programs::add_node(sim, sim.add_host("n"), "n", &say_and_stay);
      sim.add_client("c", programs::checked(sim, {&say, {"@acked keys b"}}));
      programs::add_setup(sim, {&say, {"@acked keys a"}});
      programs::add_final(sim, {&say, {line}});
    });
  };
  EXPECT_EQ(with_final("@has keys a b"), "passes");
  EXPECT_TRUE(with_final("@has keys a").starts_with("keys: "));
  EXPECT_TRUE(with_final("@has keys b").starts_with("keys: "));
}

TEST(Functions, SetupWaitsForReadyAndClientsWaitForSetup) {
  std::string order;
  const auto noting = [&order](programs::Command command) {
    command.executable.printed = [&order](std::string_view line) { order += line; };
    return command;
  };
  const auto slow_start = [] {
    std::this_thread::sleep_for(3s);
    std::cout << "node " << std::endl;  // NOLINT(performance-avoid-endl)
    return ::symlink("anything", "started") + ::pause();
  };
  const auto has_started = [] {
    return ::faccessat(AT_FDCWD, "started", F_OK, AT_SYMLINK_NOFOLLOW) == 0 ? 0 : 1;
  };
  EXPECT_EQ(verdict([&](sim::Simulation& sim) {
              programs::add_node(sim, sim.add_host("n"), "n", noting(slow_start),
                                 {.ready = has_started});
              sim.add_client("c", programs::checked(sim, noting({&say, {"client"}})));
              programs::add_setup(sim, noting({&say, {"setup "}}));
            }),
            "passes");
  EXPECT_EQ(order, "node setup client");
}

int listen_on(int /*argc*/, char** argv) {
  asio::io_context io;
  const tcp::acceptor acceptor(io, {asio::ip::make_address(argv[1]), port});
  return ::pause();
}

// Ignores its errors, and prints its argument after each connection.
int connect_forever(int /*argc*/, char** argv) {
  for (asio::io_context io;; std::this_thread::sleep_for(1s)) {
    error_code error;
    const auto found = tcp::resolver(io).resolve(tcp::v4(), "n", std::to_string(port), error);
    if (!error) error = tcp::socket(io).connect(*found.begin(), error);
    if (!error) std::cout << argv[1] << '\n';
  }
}

TEST(Functions, ACampaignWhoseClientsDoNothingDoesNotPass) {
  const auto campaign = [](const std::string& address, const std::string& line) {
    const auto build = [&](sim::Simulation& sim) {
      programs::add_node(sim, sim.add_host("n"), "n", {&listen_on, {address}});
      sim.add_client("c", programs::checked(sim, {&connect_forever, {line}}));
    };
    const sim::CheckResult result = sim::check(build, 2, {"--faults", "none", "--duration", "5s"});
    return std::pair(result.exit_code(), result.report());
  };
  const auto [good, good_report] = campaign("0.0.0.0", "@agree greeting key value");
  EXPECT_EQ(good, 0) << good_report;
  EXPECT_FALSE(good_report.contains("warning")) << good_report;
  const auto [unreached, unreached_report] = campaign("127.0.0.1", "@agree greeting key value");
  EXPECT_EQ(unreached, 6);
  EXPECT_TRUE(unreached_report.contains("no connection succeeded")) << unreached_report;
  const auto [silent, silent_report] = campaign("0.0.0.0", "connected");
  EXPECT_EQ(silent, 0);
  EXPECT_TRUE(silent_report.contains("no program printed a check")) << silent_report;
}

TEST(Functions, AFailedSetupNamesItsCause) {
  const auto fails = [] { return 3; };
  EXPECT_TRUE(verdict_of_node({.ready = fails}, "").contains("`ready` command last exited with 3"));
  EXPECT_TRUE(verdict([&](sim::Simulation& sim) {
                programs::add_node(sim, sim.add_host("n"), "n", &say_and_stay);
                programs::add_setup(sim, fails);
              }).contains("`add_setup` failed with exit code 3"));
}

}  // namespace
