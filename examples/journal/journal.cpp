#include "journal.hpp"

#include <list>
#include <map>

#include "piccolo/core/checksum.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/offload.hpp"
#include "piccolo/core/record_log.hpp"
#include "piccolo/core/with_grace.hpp"

using namespace piccolo;
using namespace std::chrono_literals;
using Record = std::tuple<std::uint64_t, std::uint64_t, std::string>;  // id, seal, text
std::uint64_t seal_of(const std::string& text) {
  return checksum(std::as_bytes(std::span(text)));  // a real one would take long
}

struct Copy {
  static constexpr std::string_view name = "Copy";
  using Reply = std::uint64_t;  // the number of the first record that the backup lacks
  std::uint64_t number = 0;
  Record record;
  auto fields() { return std::tie(number, record); }
};

class Journal {
 public:
  Journal(Env& env, const Settings& how, tls::Tls* tls) : env_(env), settings_(how), tls_(tls) {}

  // Returns when it is asked to stop, or when its log has failed.
  Task<Result<void>> run() {
    const auto opened = co_await log_.open();
    if (!opened) co_return opened;
    for (std::uint64_t number = 1; number < log_.end(); ++number) {
      const auto record = co_await read(number);
      if (!record) co_return failure(record.error());
      numbers_[ids_.emplace_back(std::get<0>(*record))] = number;
    }
    rpc::Server server(env_, tls_ ? tls_->acceptor() : nullptr);
    if (settings_.backups.empty()) server.on<Copy>(std::bind_front(&Journal::copy, this));
    if (!settings_.backups.empty()) server.on<Submit>(std::bind_front(&Journal::submit, this));
    std::list<rpc::Peer> peers;
    Scope copiers(env_.executor), servers(env_.executor);
    for (const HostPort& backup : settings_.backups) {
      auto& peer = peers.emplace_back(env_, backup, tls_ ? tls_->connector(backup.host) : nullptr);
      copiers.spawn(peer.run());
      copiers.spawn(copy_to(peer));
    }
    servers.spawn(server.run(settings_.rpc, 500ms));
    servers.spawn(serve_pages(env_, settings_.http, [this] { return log_.end() - 1; }));
    const auto error = co_await errors_.receive();
    servers.cancel();  // the copiers go on, so that open requests can finish
    co_await servers.join();
    copiers.cancel();
    co_await copiers.join();
    co_await with_grace(env_.clock, 200ms, sync());
    co_return failure(error ? *error : error.error());
  }

 private:
  Task<Result<std::uint64_t>> submit(const Submit& request) {
    if (request.text.size() > 1'000'000) co_return failure(Errc::message_too_long);  // for `Copy`
    const auto seal = co_await offload(env_, std::bind_front(seal_of, request.text));
    if (!seal) co_return failure(seal.error());
    if (!numbers_.contains(request.id)) add({request.id, *seal, request.text});
    const std::uint64_t number = numbers_.at(request.id);
    Result<void> done = co_await sync();
    while (done && copied_ < number) done = co_await changed_.wait();
    co_return done ? Result<std::uint64_t>(number) : failure(done.error());
  }

  Task<void> copy_to(rpc::Peer& backup) {
    Copy request{1, {}};
    for (Result<void> waited; waited;) {
      while (waited && request.number >= log_.end()) waited = co_await changed_.wait();
      const auto record = co_await read(request.number);
      if (!record) co_return;
      request.record = *record;
      const auto lacks = co_await backup.insist(request, 4s);
      if (!lacks) waited = co_await env_.clock.sleep_for(100ms);
      if (lacks) copied_ = std::max(copied_, (request.number = *lacks) - 1);
      changed_.notify();
    }
  }

  Task<Result<std::uint64_t>> copy(const Copy& request) {
    if (request.number == ids_.size() + 1) add(request.record);
    const auto synced = co_await sync();
    co_return synced ? Result<std::uint64_t>(durable_ + 1) : failure(synced.error());
  }

  void add(const Record& record) {
    const std::string bytes = rpc::Codec<Record>::encode(record);
    numbers_[ids_.emplace_back(std::get<0>(record))] = log_.add(std::as_bytes(std::span(bytes)));
  }
  Task<Result<void>> sync() {
    const auto synced = co_await log_.sync();
    for (; durable_ + 1 < log_.end(); ++durable_) settings_.stored(durable_ + 1, ids_[durable_]);
    changed_.notify();
    co_return synced ? synced : fail(synced.error());
  }
  Task<Result<Record>> read(std::uint64_t number) {
    const auto bytes = co_await log_.read(number);
    if (!bytes) co_return fail(bytes.error());
    co_return rpc::Codec<Record>::decode(*bytes);
  }
  std::unexpected<std::error_code> fail(std::error_code error) {
    if (!is_canceled(error)) errors_.try_send(error);
    return failure(error);
  }

  Env& env_;
  const Settings& settings_;
  tls::Tls* tls_;
  RecordLog log_{env_, "journal"};
  std::map<std::uint64_t, std::uint64_t> numbers_;  // by id
  std::vector<std::uint64_t> ids_;                  // of all records
  std::uint64_t durable_ = 0, copied_ = 0;          // so many are here, and on a backup
  Changes changed_;
  Mailbox<std::error_code> errors_{1};
};

Task<void> run_journal(Env& env, const Settings& settings) {
  const auto clients = settings.backups.empty() ? tls::Clients::members : tls::Clients::certified;
  std::optional<tls::Tls> secure;
  if (settings.identity) secure.emplace(env, *settings.identity, clients);
  for (Result<void> slept; slept;) {
    Journal journal(env, settings, secure ? &*secure : nullptr);
    const auto ended = co_await journal.run();
    slept = co_await env.clock.sleep_for(500ms);
    if (slept) env.log.warn("Opening the log again after {}", in_words(ended.error()));
  }
}
