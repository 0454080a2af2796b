// What a node uses: piccolo/core, and RealWorld. Run with a directory, it uses that directory and
// no socket.
#include "piccolo/core/atomic_file.hpp"
#include "piccolo/core/byte_buffer.hpp"
#include "piccolo/core/checksum.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/mailbox.hpp"
#include "piccolo/core/race.hpp"
#include "piccolo/core/record_log.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/stream_io.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "piccolo/core/yield.hpp"
#include "piccolo/net_real/real_world.hpp"

using namespace piccolo;
using namespace std::chrono_literals;

Task<Result<void>> streams(Env& env) {  // only compiled
  ListenOptions options;
  options.backlog = 8;
  options.reuse_address = options.ipv6_only = options.share_port = false;
  Result<Listener> listener =
      env.network.listen(Endpoint(Address::loopback(Address::Family::v4), 0), options);
  if (!listener) co_return failure(listener.error());
  const Endpoint local = listener->local_endpoint();
  Result<std::vector<Endpoint>> found = co_await env.network.resolve("localhost", local.port);
  if (!found) co_return failure(Errc::host_not_found);
  Result<Stream> client = co_await with_timeout(env.clock, 1s, env.network.connect(found->front()));
  Result<Stream> server = co_await listener->accept();
  if (!client || !server) co_return failure(std::errc::connection_refused);
  KeepAlive alive;
  alive.enabled = true;
  alive.idle = alive.interval = 5s;
  alive.probes = 2;
  Result<void> done = client->set_keep_alive(alive);
  ByteBuffer buffer(16);
  env.random.stream("bytes").fill(buffer.bytes());
  done = co_await write_all(*client, buffer.bytes());
  done = co_await read_exactly(*server, buffer.bytes());
  Result<std::size_t> count = co_await server->write_some(buffer.bytes());
  count = co_await client->read_some(buffer.bytes());
  if (!count && (is_canceled(count.error()) || count.error() == Errc::end_of_stream))
    co_return done;
  done = client->shutdown_send();
  env.log.debug("{} {} {}", client->local_endpoint(), client->remote_endpoint().address,
                client->is_open());
  client->close();
  listener->close();
  co_return done;
}

Task<Result<void>> datagrams(Env& env) {  // only compiled
  DatagramOptions options;
  options.receive_buffer_bytes = 4096;
  const Result<Endpoint> at = Endpoint::parse("127.0.0.1:0");
  Result<DatagramSocket> socket = env.network.bind_datagram(*at, options);
  std::array<std::byte, 8> bytes{};
  const Endpoint self = socket->local_endpoint();
  Result<std::size_t> sent = co_await socket->send_to(bytes, self);
  const Result<Received> got = co_await socket->receive_from(bytes);
  if (!got || got->truncated || got->bytes > datagram_bytes_max_v4)
    co_return failure(std::errc::message_size);
  const Result<void> connected = socket->connect(got->from);
  sent = co_await socket->send(bytes);
  co_return connected;
}

Task<Result<void>> files(Env& env) {
  std::array<std::byte, 8> bytes{};
  Result<void> done = co_await env.storage.create_folder("a");
  Result<File> file = co_await env.storage.open("a/one", OpenMode::create_new);
  if (!file) co_return failure(file.error());
  done = co_await file->allocate(64);
  done = co_await file->truncate(0);
  done = co_await file->append(bytes);
  done = co_await file->write_at(8, bytes);
  done = co_await file->write_and_sync(16, bytes);
  done = co_await file->sync();
  const Result<std::uint64_t> size = co_await file->size();
  const Result<std::uint64_t> count = co_await file->read_at(0, bytes);
  file->close();
  done = co_await env.storage.rename("a/one", "a/two");
  done = co_await env.storage.sync_folder("a");
  const Result<std::vector<FolderEntry>> names = co_await env.storage.list("a");
  if (size != 24U || count != 8U || !names || names->at(0).name != "two" || names->at(0).is_folder)
    co_return failure(Errc::damaged_data);
  done = co_await env.storage.remove("a/two");
  AtomicFile vote(env.storage, "vote");
  done = co_await vote.write(bytes);
  Result<std::vector<std::byte>> content = co_await vote.read();
  if (!content || checksum(*content) != checksum(bytes)) co_return failure(Errc::damaged_data);
  RecordLog log(env, "log");
  done = co_await log.open();
  const Result<std::uint64_t> number = co_await log.append(bytes);
  if (!number) co_return failure(number.error());
  log.drop_from(log.add(bytes));
  done = co_await log.sync();
  content = co_await log.read(*number);
  if (!content || log.end() != log.first() + 1 || !log.damage().empty())
    co_return failure(Errc::damaged_data);
  co_return co_await log.drop_before(*number);
}

Task<void> produce(Mailbox<int>& box) {
  const Result<void> sent = co_await box.send(1);
  if (sent) box.try_send(2);
  box.close();
}
Task<Result<int>> consume(Mailbox<int>& box) { co_return co_await box.receive(); }
Task<Result<void>> wait(Env& env, Duration time) {
  co_return co_await env.clock.sleep_until(env.clock.now() + time);
}

Task<void> node(Env& env, RealWorld& world, bool& works) {
  Mailbox<int> box(2);
  Scope scope(env.executor);
  scope.spawn(produce(box));
  const auto first = co_await race(env.executor, consume(box), wait(env, 20s));
  co_await scope.join();
  Draws draws = env.random.child("node").stream("pause", 1);
  const Duration pause =
      draws.chance(1, 2) || env.probes.buggify("short") ? 0ms : draws.between(1ms, 2ms);
  Result<void> done = co_await env.clock.sleep_for(pause);
  done = co_await yield();
  env.probes.reached("files");
  done = co_await files(env);
  if (!done) env.log.error("{}", in_words(done.error()));
  env.log.info("{} at {}", in_words(pause), in_words(env.clock.wall_now().time_since_epoch()));
  works = done && !format_duration(pause).empty() && !error_name(Errc::damaged_data).empty() &&
          first.index() == 0 && draws.below(3) < 3 && parse_duration("1.5s") == Duration(1500ms) &&
          HostPort::parse("db:1")->host == "db" && Address::parse("::")->is_unspecified();
  world.stop();
}

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  hold_signals();
  RealOptions options;
  options.threads = 1;
  options.log_level = LogLevel::warn;
  options.handle_signals = true;
  options.name = "node";
  options.folder = argv[1];
  bool works = false;
  RealWorld world(options);
  world.start(0, [&](Env& env) { return node(env, world, works); });
  world.run();
  return works && world.loops() == 1 ? 0 : 1;
}
