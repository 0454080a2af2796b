// The names and spellings of the main headers that the examples do not use.

#include <filesystem>

#include "piccolo/os/scratch_directory.hpp"
#include "piccolo/real.hpp"
#include "support.hpp"

namespace piccolo::service_test::standard_names {

Task<void> make_directory(Env& env) {
  const Result<void> created = co_await env.storage.create_directory("logs");
  CHECK(outcome(created) == "ok");
  const Result<void> synced = co_await env.storage.sync_directory(".");
  CHECK(outcome(synced) == "ok");
  const Result<void> missing = co_await env.storage.sync_directory("other");
  CHECK(format_error(missing.error()) == "no_such_file_or_directory");
  const Result<std::vector<DirectoryEntry>> entries = co_await env.storage.list(".");
  CHECK(entries.value().at(0).is_directory());
}

std::string text_of(std::span<const std::byte> bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

Task<void> store_text(Env& env) {
  AtomicFile file(env.storage, "vote");
  Task<Result<void>> writing = file.write(std::string(40, 'v'));
  const Result<void> written = co_await std::move(writing);
  CHECK(outcome(written) == "ok");
  Result<std::vector<std::byte>> found = co_await file.read();
  CHECK(text_of(found.value()) == std::string(40, 'v'));
  writing = file.write({});  // a braced list still means bytes
  co_await std::move(writing);
  found = co_await file.read();
  CHECK(found.value().empty());
}

TEST_CASE("an atomic file takes text") {
  os::ScratchDirectory scratch;
  RealWorld world({.handle_signals = false, .directory = scratch.path() + "/data"});
  world.start(0, &store_text);
  world.run();
}

struct Counted {
  std::shared_ptr<int> shared;
  int number = 0;
};

Task<Result<void>> succeed() { co_return {}; }
Task<Counted> counted(std::shared_ptr<int> shared) { co_return {shared, 7}; }

BOTH_WORLDS("`co_return` takes a braced list") {
  const Result<void> done = co_await succeed();
  CHECK(done.has_value());
  const auto shared = std::make_shared<int>();
  const Counted got = co_await counted(shared);
  CHECK((got.number == 7 && shared.use_count() == 2));
}

Task<void> wait_for(ConditionVariable& changed) { co_await changed.wait(); }

BOTH_WORLDS("`notify_all` wakes all tasks") {
  ConditionVariable changed;
  Scope scope(env.executor);
  scope.spawn(wait_for(changed));
  scope.spawn(wait_for(changed));
  co_await env.clock.sleep_for(1ms);
  changed.notify_all();
  co_await scope.join();
  CHECK(scope.empty());
}

BOTH_WORLDS("the network takes a port, a `HostPort` and text") {
  CHECK(outcome(env.network.bind_datagram(65536)) == "invalid_argument");
  DatagramSocket socket = env.network.bind_datagram(0).value();
  const HostPort own("127.0.0.1", socket.local_endpoint().port);
  const auto found = co_await env.network.resolve(own);
  co_await socket.send_to(std::string("hello"), found.value().at(0));
  std::array<std::byte, 8> buffer{};
  const Result<Received> got = co_await socket.receive_from(buffer);
  CHECK(text_of(std::span(buffer).first(got.value().bytes)) == "hello");

  const Listener listener = any_port(env);
  const HostPort peer("127.0.0.1", listener.local_endpoint().port);
  const Result<Stream> stream = co_await env.network.connect(peer);
  CHECK(stream.value().remote_endpoint().port == peer.port);
}

TEST_CASE("`publish` takes enums and errors") {
  struct Recorder final : ProbeBackend {
    bool fires(std::string_view /*site*/, std::uint32_t /*ppm*/) noexcept override { return false; }
    void reached(std::string_view /*name*/) noexcept override {}
    void published(std::span<const detail::StateField> fields) override {
      for (const auto& [name, value] : fields) text += fmt::format("{}={} ", name, value);
    }
    std::string text;
  } recorder;
  enum class Role : std::uint8_t { follower, leader };
  Probes(recorder).publish("role", Role::leader, "error", make_error_code(Errc::no_folder));
  CHECK(recorder.text == "role=1 error=no_folder ");
}

TEST_CASE("a real world keeps its files in `directory`, which must agree with `folder`") {
  os::ScratchDirectory scratch;
  const std::string path = std::filesystem::path(scratch.path()) / "data";
  CHECK_THROWS_AS(RealWorld({.folder = path + "2", .directory = path}), std::system_error);
  RealWorld world({.handle_signals = false, .directory = path});
  world.start(0, &make_directory);
  world.run();
  CHECK(std::filesystem::is_directory(path + "/logs"));
}

}  // namespace piccolo::service_test::standard_names
