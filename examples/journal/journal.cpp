#include "journal.hpp"

#include "piccolo/rpc.hpp"

using namespace piccolo;
using namespace std::chrono_literals;

namespace {

constexpr std::size_t text_bytes_max = 1'000'000;  // so that its record fits into a message

// The backup says how many records it has, first and after each one that the primary sends.
struct Replicate {
  static constexpr std::string_view name = "Replicate";
  struct ClientMessage {
    std::uint64_t number = 0;
    Record record;
    auto fields() { return std::tie(number, record); }
  };
  struct ServerMessage {
    std::uint64_t durable = 0;
    auto fields() { return std::tie(durable); }
  };
  static auto fields() { return std::tie(); }
};

std::uint64_t seal_of(const std::string& text) {
  return checksum(std::as_bytes(std::span(text)));  // a real one would take long
}

class Primary {
 public:
  Primary(Env& env, Records& records) : env_(env), records_(records) {}

  Task<Result<std::uint64_t>> submit(const Submit& request) {
    if (request.text.size() > text_bytes_max) co_return failure(Errc::message_too_long);
    const auto seal = co_await offload(env_, std::bind_front(seal_of, request.text));
    if (!seal) co_return failure(seal.error());

    std::optional<std::uint64_t> number = records_.number_of(request.id);
    if (!number) number = records_.add({request.id, *seal, request.text});
    Result<void> done = co_await records_.sync();
    while (done && copied_ < *number) done = co_await copied_more_.wait();
    if (!done) co_return failure(done.error());
    co_return *number;
  }

  // Runs for each backup.
  Task<void> keep_replicating(const HostPort& address, rpc::Peer& backup) {
    for (;;) {
      const std::error_code why = co_await replicate(backup);
      const Result<void> slept = co_await env_.clock.sleep_for(100ms);
      if (!slept) co_return;
      env_.log.warn("Replicating to [{}] again after {}", address, format_error(why));
    }
  }

 private:
  // This and the next two functions return why they have ended.
  Task<std::error_code> replicate(rpc::Peer& backup) {
    rpc::ClientStream stream(backup, Replicate());
    const auto first = co_await stream.receive();
    if (!first) co_return first.error();
    if (first->durable > records_.added()) {
      env_.log.error("A backup has more records than this primary; make it the primary");
      co_return std::make_error_code(std::errc::state_not_recoverable);
    }
    note_copied(first->durable);
    const auto ended = co_await race(env_.executor, send_records(stream, first->durable + 1),
                                     count_copies(stream));
    co_return std::visit(std::identity(), ended);
  }

  Task<std::error_code> send_records(rpc::ClientStream<Replicate>& stream, std::uint64_t first) {
    for (std::uint64_t number = first;; ++number) {
      const Result<Record> record = co_await records_.read(number);
      if (!record) co_return record.error();
      const Replicate::ClientMessage copy{number, *record};
      const Result<void> sent = co_await stream.send(copy);
      if (!sent) co_return sent.error();
    }
  }

  Task<std::error_code> count_copies(rpc::ClientStream<Replicate>& stream) {
    for (;;) {
      const auto state = co_await stream.receive();
      if (!state) co_return state.error();
      note_copied(state->durable);
    }
  }

  void note_copied(std::uint64_t count) {
    copied_ = std::max(copied_, count);
    copied_more_.notify();
  }

  Env& env_;
  Records& records_;
  std::uint64_t copied_ = 0;  // so many records are on at least one backup
  ConditionVariable copied_more_;
};

// All that a backup does.
Task<Result<void>> store_copies(Records& records, const Replicate& /*request*/,
                                rpc::ServerStream<Replicate>& stream) {
  for (;;) {
    const Result<void> synced = co_await records.sync();
    if (!synced) co_return synced;
    const Replicate::ServerMessage state{records.durable()};
    const Result<void> sent = co_await stream.send(state);
    if (!sent) co_return sent;
    const auto copy = co_await stream.receive();
    if (!copy) co_return failure(copy.error());
    // An earlier stream may have brought it already.
    if (copy->number == records.added() + 1) records.add(copy->record);
  }
}

// Returns why it has ended: it was canceled, or its disk has failed.
Task<std::error_code> serve(Env& env, const Settings& settings, std::optional<tls::Tls>& tls) {
  Records records(env, settings.stored);
  const Result<void> opened = co_await records.open();
  if (!opened) co_return opened.error();

  PeerOptions options = settings.peers;
  if (tls) options.wrap = tls->peer_connector();
  rpc::PeerSet peers(env, options);
  Result<Listener> listener = co_await peers.listen();
  if (!listener && is_canceled(listener.error())) co_return listener.error();
  if (!listener) throw std::system_error(listener.error(), "cannot listen");

  Primary primary(env, records);
  rpc::Server server(env, tls ? tls->acceptor() : nullptr);
  Scope outgoing(env.executor);
  if (settings.is_primary) {
    server.on<Submit>(std::bind_front(&Primary::submit, &primary));
    outgoing.spawn(peers.run(std::bind_front(&Primary::keep_replicating, &primary)));
  } else {
    server.on_stream<Replicate>(std::bind_front(&store_copies, std::ref(records)));
    outgoing.spawn(peers.run());
  }

  const auto write_metrics = [&](MetricsWriter& metrics) {
    metrics.number("records", "Records that are durable on this node.", records.durable());
    rpc::write_metrics(metrics, server);
    peers.write_metrics(metrics);
  };
  Scope servers(env.executor);
  if (settings.metrics) servers.spawn(serve_metrics(env, *settings.metrics, write_metrics));
  servers.spawn(server.run(std::move(*listener), 500ms));

  const std::error_code why = co_await records.until_failed();
  servers.cancel();  // replication goes on, so that open requests can finish
  co_await servers.join();
  outgoing.cancel();
  co_await outgoing.join();
  co_await with_grace(env.clock, 200ms, records.sync());
  co_return why;
}

}  // namespace

Task<void> run_journal(Env& env, const Settings& settings) {
  std::optional<tls::Tls> tls;
  Scope reloading(env.executor);
  if (settings.read_identity) {
    const auto clients = settings.is_primary ? tls::Clients::certified : tls::Clients::members;
    tls.emplace(env, settings.read_identity(), clients);
    reloading.spawn(tls->replace_on_reload(settings.read_identity));
  }
  for (;;) {
    const std::error_code why = co_await serve(env, settings, tls);
    const Result<void> slept = co_await env.clock.sleep_for(500ms);
    if (!slept) break;
    env.log.warn("Opening the log again after {}", format_error(why));
  }
  co_await reloading.join();
}
