#include <openssl/err.h>

#include <fstream>

#include "piccolo/core/stream_io.hpp"
#include "piccolo/rpc/rpc.hpp"
#include "piccolo/sim.hpp"
#include "piccolo/sim/run_world.hpp"
#include "piccolo/tls/simulated_certificate.hpp"
#include "support.hpp"
#include "temporary_folder.hpp"

namespace piccolo::service_test::secure {

using Version = tls::Tls::Version;

Task<void> greet_by_name(tls::Tls* tls, Stream plain, std::string* result) {
  Result<Stream> stream = co_await tls->accept(std::move(plain));
  *result = outcome(stream);
  if (stream) co_await stream->write_line("hello " + tls::peer_name(*stream));
}

// What the client reads or gets as an error, and how the server's handshake ends.
Task<std::string> meet(Env& env, tls::Identity server, tls::Clients clients, tls::Identity client,
                       std::string host, Version server_max = Version::v1_3,
                       Version client_min = Version::v1_2) {
  tls::Tls accepting(env, server, clients, {.max_version = server_max});
  tls::Tls connecting(env, client, tls::Clients::anyone, {.min_version = client_min});
  conformance::Pair pair = co_await conformance::connected_pair(env);
  std::string accepted;
  Scope scope(env.executor);
  scope.spawn(greet_by_name(&accepting, std::move(pair.server), &accepted));
  Result<Stream> stream = co_await connecting.connect(std::move(pair.client), host);
  Result<std::string> line = failure(stream ? std::error_code() : stream.error());
  if (stream) line = co_await stream->read_line();
  if (stream) stream->close();
  if (outcome(line).starts_with("TLS failed"))
    CHECK(line.error() == make_error_code(tls::Error::failed));
  co_await scope.join();
  co_return (line ? *line : outcome(line)) + " | " + accepted;
}

BOTH_WORLDS("TLS verifies the authority, the name, and client certificates") {
  using enum tls::Clients;
  const Authority ours;
  const Authority theirs;
  const tls::Identity server = ours.member("db.example");
  tls::Identity stranger = theirs.client("eve");
  stranger.authority = server.authority;
  const std::vector<std::tuple<tls::Clients, tls::Identity, std::string, std::string>> cases{
      {anyone, ours.anonymous(), "db.example", "hello  | ok"},
      {anyone, ours.anonymous(), "db.example.", "hello  | ok"},
      {anyone, ours.anonymous(), "other.example", "the peer's certificate is for another host"},
      {anyone, ours.anonymous(), ".example", "the peer's certificate is for another host"},
      {anyone, ours.anonymous(), "127.0.0.1", "the peer's certificate is for another host"},
      {anyone, theirs.anonymous(), "db.example", "the peer's certificate is from another CA"},
      {anyone, tls::Identity(), "db.example", "the peer's certificate is from another CA"},
      {certified, ours.client("app"), "db.example", "hello app | ok"},
      {certified, ours.anonymous(), "db.example", "| the peer has sent no certificate"},
      {certified, stranger, "db.example", "| the peer's certificate is from another CA"},
      {members, ours.member("n2"), "db.example", "hello n2 | ok"},
      {members, ours.client("app"), "db.example", "| the peer's certificate is not a member"}};
  for (const auto& [clients, client, host, expected] : cases) {
    const std::string result = co_await meet(env, server, clients, client, host);
    INFO(result);
    CHECK(result.contains(expected));
  }
}

BOTH_WORLDS("a failed handshake keeps its cause") {
  using enum tls::Clients;
  const Authority authority;
  const tls::Identity server = authority.member("a");
  const tls::Identity client = authority.anonymous();
  std::string result = co_await meet(env, server, certified, client, "a", Version::v1_2);
  CHECK(result.starts_with("the peer requires a client certificate"));
  Watched watched(env);
  result = co_await meet(watched.env, server, anyone, client, "a", Version::v1_2, Version::v1_3);
  CHECK(watched.text.contains("alert protocol version"));
  result = co_await meet(watched.env, authority.client("a"), anyone, client, "a");
  CHECK(watched.text.contains("certificate purpose"));
  for (const tls::Tls::Options& bad :
       {tls::Tls::Options{.ciphers = "none"},
        {.cipher_suites = "none"},
        {.protocols = {""}},
        {.min_version = Version::v1_3, .max_version = Version::v1_2}})
    CHECK_THROWS_AS(tls::Tls(env, server, anyone, bad), std::invalid_argument);
  const tls::Tls::Wrap acceptor = tls::Tls(env, server, anyone).acceptor();
  const tls::Tls::Wrap connector = tls::Tls(env, server).connector("host");
  for (const tls::Tls::Wrap& orphan : {acceptor, connector})
    CHECK_THROWS_WITH(orphan(Stream()), test::contains_text("must outlive"));
}

Task<void> meet_until_expired(Env& env, tls::Identity server, tls::Identity client,
                              std::string& log) {
  tls::Tls accepting(env, server, tls::Clients::certified);
  tls::Tls connecting(env, client);
  const std::string as_member = co_await meet(env, server, tls::Clients::members, client, "a");
  CHECK(as_member.contains("not a member"));
  for (int each = 0; each < 3; ++each) {
    conformance::Pair pair = co_await conformance::connected_pair(env);
    std::string accepted;
    Scope scope(env.executor);
    scope.spawn(greet_by_name(&accepting, std::move(pair.server), &accepted));
    const auto stream = co_await connecting.connect(std::move(pair.client), "a");
    co_await scope.join();
    log += accepted.substr(0, accepted.find(';')) + ";";
    co_await env.clock.sleep_for(2s);
  }
}

TEST_CASE("a world has client certificates, and ones that expire") {
  std::string log;
  sim::WorldDescription world{
      "test", "", {}, [&log](sim::Simulation& sim) {
        const auto server = tls::simulated(sim, "a");
        const auto client = tls::simulated_certificate(
            sim, {.names = {"app"}, .is_client = true, .valid_until = 4s});
        sim.add_node(sim.add_host("a"), "a",
                     [=, &log](Env& env) { return meet_until_expired(env, server, client, log); });
        sim.eventually("three meetings", 10s, [&log] { return std::ranges::count(log, ';') == 3; });
      }};
  world.faults = FaultSet();
  CHECK(!sim::run_world(world, sim::Scenario(world), 1).violation);
  CHECK(log == "ok;ok;the peer's certificate has expired;");
}

void leave_openssl_error() { ERR_raise(ERR_LIB_ASN1, ERR_R_NESTED_ASN1_ERROR); }

Task<void> send_among_errors(tls::Tls* tls, Stream plain, std::string text) {
  Result<Stream> stream = co_await tls->accept(std::move(plain));
  leave_openssl_error();
  if (stream) co_await write_all(*stream, std::as_bytes(std::span(text)));
  leave_openssl_error();
}

BOTH_WORLDS("the errors of another user of OpenSSL do not reach a connection") {
  const Authority authority;
  tls::Tls tls(env, authority.member("db"), tls::Clients::anyone);
  conformance::Pair pair = co_await conformance::connected_pair(env);
  std::string text(100'000, 'x');
  Scope scope(env.executor);
  scope.spawn(send_among_errors(&tls, std::move(pair.server), text));
  leave_openssl_error();
  Result<Stream> stream = co_await tls.connect(std::move(pair.client), "db");
  REQUIRE(stream);
  std::size_t total = 0;
  Result<std::size_t> got = 1;
  while (got.value_or(0) > 0) {
    leave_openssl_error();
    got = co_await stream->read_some(std::as_writable_bytes(std::span(text)));
    total += got.value_or(0);
  }
  CHECK(got.has_value());
  CHECK(total == text.size());
  co_await scope.join();
  ERR_clear_error();
}

template <class Function>
std::string refusal_of(Function function) {
  try {
    function();
  } catch (const std::exception& error) {
    return error.what();
  }
  return "nothing";
}

BOTH_WORLDS("a bad TLS identity is refused with its cause") {
  const Authority authority;
  tls::Identity mixed = authority.member("a");
  mixed.key = authority.member("b").key;
  CHECK(refusal_of([&] { tls::Tls(env, mixed); }).starts_with("the key: this key does not match"));
  mixed.key.clear();
  CHECK(refusal_of([&] { tls::Tls(env, mixed); }).contains("both a certificate and its key"));
  CHECK(refusal_of([&] {
          tls::Tls(env, authority.member("a", WallTime(1s)));
        }).contains("expired on 1970"));
  CHECK(refusal_of([&] {
          tls::Tls(env, {}, tls::Clients::certified);
        }).contains("need an authority"));
  tls::Tls client(env, authority.anonymous(), tls::Clients::anyone);
  CHECK(refusal_of([&] { client.acceptor(); }).contains("needs an identity with a certificate"));
  CHECK(refusal_of([&] { client.connector(""); }).contains("needs the host"));
  CHECK(!client.replace(mixed));
  CHECK(client.replace(authority.member("a")).has_value());
  CHECK(refusal_of([&] { client.acceptor(); }) == "nothing");
  co_return;
}

TEST_CASE("read_identity names the file that is wrong") {
  const TemporaryFolder folder;
  const std::string path = folder.path() + "/ca.crt";
  CHECK(refusal_of([&] { tls::read_identity(path); }).starts_with("no such file: " + path));
  std::ofstream(path).close();
  CHECK(refusal_of([&] { tls::read_identity(path); }) ==
        path + ": the file is empty; copy it again");
  CHECK(refusal_of([&] { tls::read_identity("/dev/zero"); }).contains("not a regular file"));
  CHECK(refusal_of([&] { tls::read_identity(folder.path()); }).contains("Is a directory"));
  std::ofstream(path) << "text";
  CHECK(tls::read_identity(path).authority == "text");
}

Task<void> send_and_leave(Env& env, tls::Identity identity, Stream plain) {
  tls::Tls tls(env, identity, tls::Clients::anyone);
  Result<Stream> stream = co_await tls.accept(std::move(plain));
  co_await stream->write_text(std::string(300'000, 'x'));
  stream->close();
  co_await tls.flush();
}

BOTH_WORLDS("flush sends what a closed TLS stream has taken") {
  const Authority authority;
  tls::Tls tls(env, authority.anonymous());
  conformance::Pair pair = co_await conformance::connected_pair(env);
  Scope scope(env.executor);
  scope.spawn(send_and_leave(env, authority.member("a"), std::move(pair.server)));
  Result<Stream> stream = co_await tls.connect(std::move(pair.client), "a");
  const std::size_t bytes = co_await conformance::drain(&*stream);
  CHECK(bytes == 300'000);
  stream->close();
  co_await scope.join();
}

struct WhoAmI {
  static constexpr std::string_view name = "WhoAmI";
  using Reply = std::string;
  static auto fields() { return std::tie(); }
};

BOTH_WORLDS("RPC runs over TLS, and a client without it is told so") {
  const Authority authority;
  Watched watched(env);
  tls::Tls accepting(env, authority.member("127.0.0.1"), tls::Clients::certified);
  tls::Tls connecting(env, authority.client("app"));
  rpc::Server server(watched.env, accepting.acceptor());
  server.on<WhoAmI>(
      [](WhoAmI, const rpc::Caller& caller) { return tls::peer_name(*caller.stream); });
  Listener listener = any_port(env);
  const HostPort address("127.0.0.1", listener.local_endpoint().port);
  rpc::Peer peer(env, address, connecting.connector(address.host));
  rpc::Peer plain(env, address);
  Scope scope(env.executor);
  scope.spawn(server.run(std::move(listener), 1s));
  scope.spawn(peer.run());
  scope.spawn(plain.run());
  const auto name = co_await peer.call(WhoAmI(), 1h);
  CHECK(name == "app");
  CHECK(watched.text.contains("#1 WhoAmI reply \"app\""));
  co_await watched.until_logged("the peer does not use TLS");
  CHECK(!plain.is_connected());
  co_await cancel_and_join(scope);
}

}  // namespace piccolo::service_test::secure
