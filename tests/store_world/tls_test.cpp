// TLS in the simulator: the stream, whom it refuses, and a store that uses it.

#include "piccolo/node/store/tls.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "catch.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/stream_io.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "piccolo/net_sim/world.hpp"
#include "piccolo/node/store/store.hpp"
#include "piccolo/node/world/store_world.hpp"
#include "piccolo/sim/campaign.hpp"
#include "sanitized.hpp"
#include "store/connection.hpp"
#include "store/simulated_tls.hpp"

namespace piccolo::test::tls {
namespace {

using namespace std::chrono_literals;
using store::CertificateRole;
using store::Tls;
using store::TlsError;
using store::TlsPeer;

WorldOptions with_log() {
  WorldOptions options;
  options.log_level = LogLevel::info;
  return options;
}

// Hosts, an authority, and what the programs send and log.
class Site final : private Observer {
 public:
  explicit Site(std::uint64_t seed = 1)
      : files(std::make_shared<sim::SimulatedTls>(Draws(seed))), world(seed, with_log()) {
    world.add_observer(*this);
    for (int host = 0; host < 4; ++host) world.add_host(fmt::format("h{}", host));
  }
  ~Site() override { world.end_programs(); }

  std::string address(HostId host) const { return world.host_address(host).to_string(); }
  TlsConfig member(HostId host, WallTime until = WallTime::max()) const {
    return files->certify(CertificateRole::member, {address(host)}, until);
  }
  ProcessId start(HostId host, Program program) {
    const ProcessId process =
        world.add_process(host, fmt::format("p{}", world.process_count()), std::move(program));
    world.start(process);
    return process;
  }
  void run_for(Duration duration) {
    if (!world.run_until(world.now() + duration)) FAIL(world.failure()->detail);
  }
  void finish(ProcessId process) {
    for (int step = 0; step < 6000 && world.running(process); ++step) run_for(10ms);
    REQUIRE(!world.running(process));
  }
  std::ptrdiff_t lines_with(std::string_view text) const {
    return std::ranges::count_if(log, [text](const auto& line) { return line.contains(text); });
  }

  std::shared_ptr<sim::SimulatedTls> files;
  std::string wire;
  std::vector<std::string> log;
  std::size_t connects = 0;  // of the hosts 0 to 2
  World world;

 private:
  void wrote(const StreamEnd&, std::span<const std::byte> bytes) override {
    wire.append(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  }
  void logged(ProcessId, LogLevel, std::string_view line) override { log.emplace_back(line); }
  void connecting(ProcessId process, const Endpoint&) override {
    if (world.process_host(process) < 3) ++connects;
  }
};

// ---- two programs ----

constexpr std::uint16_t test_port = 7000;

// Reads until the end, in pieces of random sizes, and cancels many of the reads.
Task<Result<std::string>> read_all(Env& env, Stream* stream) {
  Draws draws = env.random.stream("reads");
  std::string all;
  std::vector<std::byte> buffer;
  for (;;) {
    buffer.resize(1 + draws.below(std::uint64_t{1} << draws.below(18)));
    const Duration limit = draws.between(Duration(1), Duration(1ms));
    const auto got = co_await with_timeout(env.clock, limit, stream->read_some(buffer));
    if (!got && got.error() == std::errc::timed_out) continue;
    if (!got) co_return failure(got.error());
    if (*got == 0) co_return all;
    all.append(reinterpret_cast<const char*>(buffer.data()), *got);
  }
}

// The same for writing.
Task<void> write_in_pieces(Env& env, Stream* stream, std::string text) {
  Draws draws = env.random.stream("writes");
  for (auto rest = std::as_bytes(std::span(text)); !rest.empty();) {
    const std::size_t size = 1 + draws.below(std::uint64_t{1} << draws.below(19));
    const auto piece = rest.first(std::min(rest.size(), size));
    const Duration limit = draws.between(Duration(1), Duration(1ms));
    const auto taken = co_await with_timeout(env.clock, limit, stream->write_some(piece));
    if (!taken && taken.error() != std::errc::timed_out) co_return;
    rest = rest.subspan(taken.value_or(0));
  }
}

// Sends back everything when it has arrived, and closes the stream at once after its last write.
Task<void> serve_echo(Env& env, TlsConfig config, bool as_member) {
  Tls tls(env, std::move(config));
  const auto loaded = tls.load();
  if (!loaded) throw std::runtime_error(loaded.error());
  Scope watching(env.executor);
  watching.spawn(tls.watch_files());
  Listener listener =
      env.network.listen(Endpoint(Address::any(Address::Family::v4), test_port)).value();
  for (;;) {
    Result<Stream> stream = co_await listener.accept();
    if (!stream) break;
    Task<Result<Stream>> handshake =
        as_member ? tls.accept_member(*std::move(stream)) : tls.accept_client(*std::move(stream));
    stream = co_await std::move(handshake);
    if (!stream) continue;
    const Result<std::string> text = co_await read_all(env, &*stream);
    if (text) co_await write_in_pieces(env, &*stream, *text);
  }
  co_await watching.join();
}

Task<void> ask_echo(Env& env, TlsConfig config, Address server, std::string text,
                    std::string* answer) {
  Tls tls(env, config);
  if (config.is_used()) tls.load().value();
  Result<Stream> stream = co_await env.network.connect(Endpoint(server, test_port));
  const TlsPeer peer = config.members == TlsUse::off ? TlsPeer::named : TlsPeer::member;
  if (config.is_used()) stream = co_await tls.connect(*std::move(stream), server.to_string(), peer);
  if (!stream) {
    *answer = error_name(stream.error());
    co_return;
  }
  co_await write_in_pieces(env, &*stream, std::move(text));
  static_cast<void>(stream->shutdown_send());
  const Result<std::string> echo = co_await read_all(env, &*stream);
  *answer = echo ? *echo : error_name(echo.error());
}

void start_echo(Site& site, const TlsConfig& config, bool as_member) {
  site.start(0, [=](Env& env) { return serve_echo(env, config, as_member); });
  site.run_for(1ms);
}

// What comes back from host 0, or the error.
std::string echo(Site& site, const TlsConfig& config, const std::string& text = "hello") {
  std::string answer;
  const Address server = site.world.host_address(0);
  site.finish(
      site.start(1, [&](Env& env) { return ask_echo(env, config, server, text, &answer); }));
  site.run_for(1s);
  return answer;
}

std::string words_of(TlsError error) { return error_name(make_error_code(error)); }

// The certificate is from another authority, and the site's own is trusted.
TlsConfig foreign_member(const Site& site, HostId host) {
  const auto other = std::make_shared<sim::SimulatedTls>(Draws(99));
  TlsConfig config = other->certify(CertificateRole::member, {site.address(host)});
  other->files["ca.crt"] += site.files->files["ca.crt"];
  return config;
}

std::string wire_of_seed(std::uint64_t seed) {
  Site site(seed);
  std::string text;
  for (int line = 0; line < 60'000; ++line) text += fmt::format("secret {}\n", line);
  start_echo(site, site.member(0), true);
  const bool is_same = echo(site, site.member(1), text) == text;
  CHECK(is_same);
  CHECK(site.wire.size() > 2 * text.size());
  CHECK(!site.wire.contains("secret"));
  return site.wire;
}

// ---- a store ----

Task<void> run_member(Env& env, NodeConfig config) {
  const Result<void> ended = co_await store::run_store(env, std::move(config));
  if (!ended && !is_canceled(ended.error())) throw std::runtime_error(error_name(ended.error()));
}

// The members are the processes 0 to 2. They read `tls` whenever they start.
void start_store(Site& site, const std::vector<TlsConfig>& tls) {
  NodeConfig config;
  for (HostId host = 0; host < 3; ++host) {
    config.discovery.hosts.emplace_back(site.address(host), config.discovery.bind_port);
  }
  for (HostId host = 0; host < 3; ++host) {
    config.discovery.bind_host = config.store.client_host = site.address(host);
    site.start(host, [config, &tls, host](Env& env) {
      NodeConfig own = config;
      own.store.tls = tls[host];
      return run_member(env, own);
    });
  }
  site.run_for(3s);
}

Task<void> increment(Env& env, Endpoint node, TlsConfig tls, std::string* answer) {
  sim::StoreConnection connection(env);
  std::vector<store::ReplyValue> replies;
  std::string request = "INCR n\r\n";
  Result<void> done = co_await connection.open(node, 10s, &tls);
  if (done) done = co_await connection.exchange(std::move(request), 1, 10s, &replies);
  *answer = !done                     ? error_name(done.error())
            : replies[0].text.empty() ? std::to_string(replies[0].integer)
                                      : replies[0].text;
}

std::string next_number(Site& site, HostId host, const TlsConfig& tls) {
  std::string answer;
  const Endpoint node(site.world.host_address(host), StoreConfig().client_port);
  site.finish(site.start(3, [&](Env& env) { return increment(env, node, tls, &answer); }));
  return answer;
}

// Until the other side closes the connection.
Task<void> wait_silently(Env& env, Endpoint port) {
  Result<Stream> stream = co_await env.network.connect(port);
  std::byte first{};
  const std::span<std::byte> buffer(&first, 1);
  co_await stream.value().read_some(buffer);
}

Task<void> crowd(Env& env, Endpoint port, std::size_t count) {
  std::vector<Result<Stream>> streams;
  while (streams.size() < count) {
    Result<Stream> stream = co_await env.network.connect(port);
    streams.push_back(std::move(stream));
  }
  const auto slept = co_await env.clock.sleep_for(2s);
  static_cast<void>(slept);
}

}  // namespace

TEST_CASE("tls: the bytes arrive encrypted and complete, and depend only on the seed") {
  const std::string first = wire_of_seed(1);
  const bool differs = wire_of_seed(2).substr(0, 64) != first.substr(0, 64);
  const bool repeats = wire_of_seed(1) == first;
  CHECK(differs);
  CHECK(repeats);
}

TEST_CASE("tls: the port for members admits only members") {
  Site site;
  start_echo(site, site.member(0), true);
  TlsConfig client = site.files->certify(CertificateRole::client, {site.address(1)});
  CHECK(echo(site, client) == words_of(TlsError::own_refused));
  CHECK(site.lines_with(words_of(TlsError::not_a_member)) == 1);
  client.certificate = client.key = "";
  CHECK(echo(site, client) == words_of(TlsError::own_missing));
  CHECK(site.lines_with(words_of(TlsError::no_certificate)) == 1);
  CHECK(echo(site, foreign_member(site, 1)) == words_of(TlsError::own_unknown_authority));
  CHECK(site.lines_with(words_of(TlsError::unknown_authority)) == 1);
  for (int time = 0; time < 5; ++time) CHECK(echo(site, TlsConfig()).empty());
  CHECK(site.lines_with(words_of(TlsError::not_tls)) == 1);
  CHECK(echo(site, site.member(1)) == "hello");
}

TEST_CASE("tls: the port for clients follows its configuration") {
  Site site;
  TlsConfig server = site.member(0);
  const TlsConfig known = site.files->certify(CertificateRole::client, {"app"});
  TlsConfig anonymous = known;
  anonymous.certificate = anonymous.key = "";
  SECTION("required") {
    start_echo(site, server, false);
    CHECK(echo(site, anonymous) == "hello");
    CHECK(echo(site, TlsConfig()).starts_with("-ERR this port requires TLS"));
  }
  SECTION("optional") {
    server.clients = TlsUse::optional;
    start_echo(site, server, false);
    CHECK(echo(site, anonymous) == "hello");
    CHECK(echo(site, TlsConfig()) == "hello");
  }
  SECTION("with certificates") {
    server.client_certificates = true;
    start_echo(site, server, false);
    CHECK(echo(site, anonymous) == words_of(TlsError::own_missing));
    CHECK(echo(site, known) == "hello");
  }
}

TEST_CASE("tls: the side that connects checks the server") {
  Site site;
  SECTION("its name") {
    start_echo(site, site.member(2), true);
    CHECK(echo(site, site.member(1)) == words_of(TlsError::wrong_name));
  }
  SECTION("its authority") {
    start_echo(site, foreign_member(site, 0), true);
    CHECK(echo(site, site.member(1)) == words_of(TlsError::unknown_authority));
  }
  SECTION("its end, by the simulated clock") {
    const TlsConfig client = site.member(1);
    start_echo(site, site.member(0, site.world.wall_start() + 1min), true);
    CHECK(echo(site, client) == "hello");
    CHECK(site.lines_with("expires on 2026-01-01; renew it") == 1);
    site.run_for(1min);
    CHECK(echo(site, client) == words_of(TlsError::expired));
    CHECK(site.lines_with(words_of(TlsError::own_expired)) == 1);
  }
}

TEST_CASE("tls: new files are used when they are complete") {
  Site site;
  const TlsConfig client = site.member(1);
  const TlsConfig server = site.member(0, site.world.wall_start() + 1min);
  start_echo(site, server, true);
  std::string& key = site.files->files[server.key];
  const std::string old_key = key;
  site.member(0);
  const std::string new_key = key;
  for (const std::string& bad : {old_key, new_key.substr(0, 100)}) {
    key = bad;
    site.run_for(5s);
    CHECK(echo(site, client) == "hello");
  }
  CHECK(site.lines_with("does not match the certificate") == 1);
  CHECK(site.lines_with("not a complete private key") == 1);
  CHECK(site.lines_with("Reloaded") == 0);
  key = new_key;
  site.run_for(2s);
  CHECK(site.lines_with("Reloaded") == 1);
  site.run_for(1min);
  CHECK(echo(site, client) == "hello");
}

TEST_CASE("tls: a running store moves to TLS, one restart at a time") {
  std::vector<TlsConfig> tls(3);
  Site site;
  start_store(site, tls);
  const TlsConfig client = site.files->certify(CertificateRole::client, {"app"});
  int number = 0;
  for (const TlsUse use : {TlsUse::optional, TlsUse::required}) {
    for (HostId host = 0; host < 3; ++host) {
      tls[host] = site.member(host);
      tls[host].members = tls[host].clients = use;
      site.world.restart(host);
      site.run_for(3s);
      for (HostId asked = 0; asked < 3; ++asked) {
        const TlsConfig how = tls[asked].is_used() ? client : TlsConfig();
        CHECK(next_number(site, asked, how) == std::to_string(++number));
      }
    }
    site.wire.clear();
    CHECK(next_number(site, 0, client) == std::to_string(++number));
    CHECK(!site.wire.contains("INCR"));
  }
  CHECK(next_number(site, 0, TlsConfig()).starts_with("ERR this port requires TLS"));
  CHECK(site.lines_with("Members can connect without TLS") == 3);  // only while it was optional
}

TEST_CASE("tls: strangers do not push out the connections of members") {
  std::vector<TlsConfig> tls;
  Site site;
  tls = {site.member(0), site.member(1), site.member(2)};
  start_store(site, tls);
  CHECK(site.lines_with("Members can connect without TLS") == 0);
  constexpr std::size_t strangers = 200;
  const std::size_t before = site.connects;
  const Endpoint port(site.world.host_address(0), DiscoveryConfig().bind_port);
  // From the address of a member.
  site.finish(site.start(1, [port](Env& env) { return crowd(env, port, strangers); }));
  CHECK(site.connects == before + strangers);
  CHECK(site.lines_with("The peer port has 64 connections") == 1);
}

TEST_CASE("tls: the handshake of a client has a deadline, also without a password") {
  std::vector<TlsConfig> tls;
  Site site;
  tls = {site.member(0), site.member(1), site.member(2)};
  start_store(site, tls);
  const Endpoint port(site.world.host_address(0), StoreConfig().client_port);
  const TimePoint begin = site.world.now();
  site.finish(site.start(3, [port](Env& env) { return wait_silently(env, port); }));
  CHECK(site.world.now() - begin < 11s);
  CHECK(site.lines_with("No login within `login_timeout`") == 1);
}

TEST_CASE("tls: the store survives all faults") {
  const sim::WorldDescription world = sim::store_world();
  sim::Scenario scenario(world);
  REQUIRE(scenario.parameters.set("tls", "1"));
  sim::CampaignOptions options;
  const std::uint64_t seeds = sanitized ? 2 : 3;
  options.seeds = {1, seeds};
  options.jobs = 2;
  options.check_ppm = 250'000;
  const sim::CampaignResult result = sim::run_campaign(world, scenario, options);
  for (const sim::FailureGroup& group : result.groups) {
    const sim::RunResult& run = group.examples.front();
    FAIL_CHECK("seed " << run.seed << ": " << run.violation->detail);
  }
  CHECK(result.totals.runs == seeds);
}

}  // namespace piccolo::test::tls
