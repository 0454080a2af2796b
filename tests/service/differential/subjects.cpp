#include "subjects.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include "../support.hpp"

namespace piccolo::differential {
namespace {

using namespace std::chrono_literals;

struct Ping {
  static constexpr std::string_view name = "Ping";
  using Reply = bool;
  auto fields() { return std::tie(); }
};

template <class T>
Result<void> without_value(const Result<T>& result) {
  return result ? Result<void>() : failure(result.error());
}

Task<void> echo(const Echo& /*request*/, rpc::ServerStream<Echo>& stream) {
  for (;;) {
    const Result<int> message = co_await stream.receive();
    if (!message) co_return;
    co_await stream.send(*message);
  }
}

Task<void> accept_tls(tls::Tls& tls, Stream* stream) {
  Result<Stream> secure = co_await tls.accept(std::move(*stream));
  *stream = std::move(secure.value());
}

Endpoint loopback() { return {Address::loopback(Address::Family::v4), 0}; }

}  // namespace

Duration Subjects::some_time() {
  return is_on_grid_ ? 500us * static_cast<int>(draws_.below(4)) : draws_.between(0us, 1500us);
}

Task<Subjects::Pipe> Subjects::open_pipe() {
  Result<Stream> out = co_await env_.network.connect(listener_.local_endpoint());
  Result<Stream> in = co_await listener_.accept();
  co_return Pipe{std::move(out.value()), std::move(in.value())};
}

Task<void> Subjects::open_tls() {
  static const tls::Identity identity = service_test::Authority().member("localhost");
  tls_.emplace(env_, identity, tls::Clients::members);
  Pipe& pipe = pipes_[Subject::tls];
  Scope scope(env_.executor);
  scope.spawn(accept_tls(*tls_, &pipe.in));
  Result<Stream> secure = co_await tls_->connect(std::move(pipe.out), "localhost");
  pipe.out = std::move(secure.value());
  co_await scope.join();
}

Task<void> Subjects::open(const Plan& plan) {
  listener_ = env_.network.listen(loopback()).value();
  datagrams_ = env_.network.bind_datagram(loopback()).value();
  for (const Subject each : {Subject::bytes, Subject::pairs, Subject::lines, Subject::tls}) {
    if (plan.uses(each)) pipes_[each] = co_await open_pipe();
  }
  if (plan.uses(Subject::tls)) co_await open_tls();
  if (plan.uses(Subject::bridge) || plan.uses(Subject::asio_timer)) {
    pipes_[Subject::bridge] = co_await open_pipe();
    bridged_.emplace(env_, std::move(pipes_[Subject::bridge].in));
  }
  if (plan.uses(Subject::file)) {
    Result<File> file = co_await env_.storage.open("file", OpenMode::create);
    file_ = std::move(file.value());
  }
  if (!plan.uses(Subject::rpc_stream) && !plan.uses(Subject::rpc_call)) co_return;
  Listener port = env_.network.listen(loopback()).value();
  client_.emplace(env_, HostPort::parse(port.local_endpoint().to_string()).value());
  server_.emplace(env_);
  server_->on<Ping>([](const Ping&) { return true; });
  server_->on_stream<Echo>(&echo);
  services_.spawn(server_->run(std::move(port), 0s));
  services_.spawn(client_->run());
  echo_.emplace(*client_, Echo());
  const Result<bool> answered = co_await client_->call(Ping(), std::chrono::seconds::max());
  static_cast<void>(answered.value());
}

Task<Result<void>> Subjects::give(Subject subject, int value) {
  const std::array byte{static_cast<std::byte>(value)};
  Result<void> given;
  if (subject == Subject::mailbox) {
    given = co_await mailbox_.send(value);
  } else if (subject == Subject::inbox) {
    given = co_await inbox_.sender().send(env_, value);
  } else if (subject == Subject::lines) {
    given = co_await pipes_[subject].out.write_line(std::to_string(value));
  } else if (subject == Subject::rpc_stream) {
    given = co_await echo_->send(value);
  } else if (subject == Subject::datagrams) {
    const Result<std::size_t> sent = co_await datagrams_.send_to(byte, datagrams_.local_endpoint());
    given = without_value(sent);
  } else if (subject == Subject::connections) {
    Result<Stream> stream = co_await env_.network.connect(listener_.local_endpoint());
    if (!stream) co_return failure(stream.error());
    value = connections_.emplace_back(std::move(*stream)).local_endpoint().port;
  } else {
    const Result<std::size_t> written = co_await pipes_[subject].out.write_some(byte);
    given = without_value(written);
  }
  if (given) ledgers_[subject].given.insert(value);
  co_return given;
}

Task<Result<void>> Subjects::take(Subject subject, bool is_draining) {
  std::array<std::byte, 2> bytes{};
  const auto first = std::span(bytes).first(1);
  const auto first_byte = [&bytes](const auto&...) { return static_cast<int>(bytes[0]); };
  Result<int> value;
  if (subject == Subject::mailbox) {
    value = co_await mailbox_.receive();
  } else if (subject == Subject::inbox) {
    value = co_await inbox_.receive(env_);
  } else if (subject == Subject::rpc_stream) {
    value = co_await echo_->receive();
  } else if (subject == Subject::bridge) {
    value = co_await bridged_->read_byte();
  } else if (subject == Subject::lines) {
    const Result<std::string> line = co_await pipes_[subject].in.read_line();
    value = line.transform([](const std::string& text) { return std::stoi(text); });
  } else if (subject == Subject::datagrams) {
    const Result<Received> received = co_await datagrams_.receive_from(first);
    value = received.transform(first_byte);
  } else if (subject == Subject::connections) {
    Result<Stream> stream = co_await listener_.accept();
    if (!stream) co_return failure(stream.error());
    value = connections_.emplace_back(std::move(*stream)).remote_endpoint().port;
  } else if (subject == Subject::pairs && !is_draining) {
    const Result<void> filled = co_await read_exactly(pipes_[subject].in, bytes);
    if (filled) ledgers_[subject].taken.insert(static_cast<int>(bytes[1]));
    value = filled.transform(first_byte);
  } else {
    const Result<std::size_t> got = co_await pipes_[subject].in.read_some(first);
    value = got.transform(first_byte);
  }
  if (value) ledgers_[subject].taken.insert(*value);
  co_return without_value(value);
}

Task<Result<void>> Subjects::use(Form form, Subject subject) {
  std::array<std::byte, 1> byte{};
  if (subject == Subject::condition && form == Form::give) {
    condition_.notify_one();
    co_return Result<void>();
  }
  if (subject == Subject::condition) co_return co_await condition_.wait();
  if (subject == Subject::asio_timer) co_return co_await bridged_->sleep(some_time());
  if (subject == Subject::clock) co_return co_await env_.clock.sleep_for(some_time());
  if (subject == Subject::file && form == Form::give) co_return co_await file_.write_at(0, byte);
  if (subject == Subject::file) {
    const Result<std::uint64_t> read = co_await file_.read_at(0, byte);
    co_return without_value(read);
  }
  if (subject == Subject::job) co_return co_await offload(env_, [] {});
  if (subject == Subject::lookup) {
    const Result<std::vector<Endpoint>> found = co_await env_.network.resolve("localhost", 1);
    co_return without_value(found);
  }
  const Result<bool> answered = co_await client_->call(Ping(), std::chrono::seconds::max());
  co_return without_value(answered);
}

Task<Result<Held>> Subjects::call(Form form, Subject subject) {
  if (subject == Subject::mutex || subject == Subject::semaphore) {
    Task<Result<Semaphore::Permit>> asking =
        subject == Subject::mutex ? mutex_.lock() : semaphore_.acquire(form == Form::give ? 2 : 1);
    Result<Semaphore::Permit> permit = co_await std::move(asking);
    if (!permit) co_return failure(permit.error());
    co_return std::make_shared<Semaphore::Permit>(std::move(*permit));
  }
  Task<Result<void>> task = !carries_values(subject) ? use(form, subject)
                            : form == Form::give     ? give(subject, ++values_)
                                                     : take(subject, false);
  const Result<void> done = co_await std::move(task);
  if (!done) co_return failure(done.error());
  co_return Held();
}

Task<void> Subjects::give_last(Subject subject, int value) {
  const Result<void> given = co_await give(subject, value);
  given.value();
}

// Sends one more value, and takes all that come before it.
Task<bool> Subjects::is_balanced(Subject subject) {
  const Ledger& ledger = ledgers_[subject];
  int last = ++values_;
  Scope scope(env_.executor);
  scope.spawn(give_last(subject, last));
  if (subject == Subject::connections) {
    co_await scope.join();
    last = connections_.back().local_endpoint().port;
  }
  while (!ledger.taken.contains(last)) {
    const Result<void> taken = co_await take(subject, true);
    taken.value();
  }
  co_await scope.join();
  // A connect that was canceled may have reached the listener.
  if (subject == Subject::connections) co_return std::ranges::includes(ledger.taken, ledger.given);
  co_return ledger.taken == ledger.given;
}

Task<std::vector<std::string>> Subjects::close(const Plan& plan) {
  std::vector<std::string> losses;
  for (Subject each{}; carries_values(each); each = Subject(std::to_underlying(each) + 1)) {
    if (!plan.uses(each)) continue;
    const bool is_right = co_await is_balanced(each);
    if (!is_right)
      losses.push_back(std::string(name_of(each)) + ": other values left than entered");
  }
  if (mutex_.is_locked() || semaphore_.available() != 2) losses.emplace_back("a permit is lost");
  echo_.reset();
  services_.cancel();
  co_await services_.join();
  co_return losses;
}

}  // namespace piccolo::differential
