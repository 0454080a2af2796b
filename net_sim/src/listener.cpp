#include <algorithm>

#include "process_instance.hpp"

namespace piccolo {
namespace {

// __sys_listen() treats the backlog as unsigned, and limits it to net.core.somaxconn.
std::size_t backlog_of(int asked) noexcept {
  constexpr std::size_t somaxconn = 4096;
  return asked < 0 ? somaxconn : std::min(static_cast<std::size_t>(asked), somaxconn);
}

}  // namespace

SimListener::SimListener(WorldImpl& world, Host& host, ProcessInstance& holder,
                         const Binding& local, int backlog)
    : world_(world), host_(host), holder_(holder), local_(local), backlog_(backlog_of(backlog)) {
  host_.listeners.emplace(local_.endpoint.port, this);
  holder_.listeners.insert(*this);
}

SimListener::~SimListener() { holder_.listeners.erase(*this); }

// Computing takes no virtual time, so a loop that retries a failed accept at once would never see
// the end of the fault. Each repeated failure therefore takes a millisecond.
void SimListener::start_accept() {
  if (holder_.no_descriptors && std::exchange(last_failed_accept_, world_.now) == world_.now) {
    late_accept_ = std::make_shared<SimListener*>(this);
    world_.at(world_.now + std::chrono::milliseconds(1), [late = std::weak_ptr(late_accept_)] {
      if (const auto listener = late.lock()) (*listener)->continue_accept();
    });
    return;
  }
  if (auto accepted = accept_now()) complete_accept(std::move(*accepted));
}

void SimListener::continue_accept() {
  if (accepting() != nullptr && !closed_ && !holder_.holds_back()) start_accept();
}

std::optional<Result<Stream>> SimListener::accept_now() {
  // __sys_accept4() allocates the descriptor first. If that fails, the connection stays in the
  // queue.
  if (holder_.lacks_descriptor()) return failure(std::errc::too_many_files_open);
  if (waiting_.empty()) return std::nullopt;
  TcpEnd& end = *waiting_.front();
  waiting_.pop_front();
  end.listener_ = nullptr;
  Stream stream = end.hand_to_program(holder_);
  world_.record(EventKind::accepted, end.connection().id, holder_.process.id);
  world_.observe([&](Observer& observer) { observer.accepted(end.describe()); });
  return stream;
}

void SimListener::listen(int backlog) noexcept {
  backlog_ = backlog_of(backlog);
  if (std::exchange(listens_, true) || settings_ == nullptr) return;
  // `Network::listen` has done this for listeners without settings.
  holder_.process.last_port = local_.endpoint.port;
  world_.record(EventKind::listen, holder_.process.id, local_.endpoint.port);
  world_.observe(
      [&](Observer& observer) { observer.listening(holder_.process.id, local_.endpoint); });
}

void SimListener::stop_listening() noexcept {
  listens_ = false;
  drop_connections(false);
}

void SimListener::configure(const StreamSettings& settings) {
  settings_ = std::make_unique<StreamSettings>(settings);
  local_.reuses_address = settings.sharing.reuse_address;
  local_.is_shared = settings.sharing.reuse_port;
}

void SimListener::completed(TcpEnd& end) {
  forget_half_open(end);
  waiting_.push_back(&end);
  const bool is_awaited = accepting() != nullptr || watcher_ != nullptr;
  if (is_awaited && !holder_.holds_back() && accepting() != nullptr) start_accept();
  if (watcher_ != nullptr) watcher_->happened(ReadinessWatcher::Cause::input);
}

void SimListener::forget_half_open(TcpEnd& end) noexcept { std::erase(half_open_, &end); }

void SimListener::release() noexcept {
  close(false);
  delete this;
}

void SimListener::close(bool silently) noexcept {
  if (closed_) return;
  closed_ = true;
  const auto [first, last] = host_.listeners.equal_range(local_.endpoint.port);
  host_.listeners.erase(
      std::find_if(first, last, [this](const auto& each) { return each.second == this; }));
  drop_connections(silently);
}

void SimListener::drop_connections(bool silently) noexcept {
  for (TcpEnd* const end : waiting_) {
    if (silently) {
      end->listener_ = nullptr;
      world_.note_reapable(end->connection());
    } else {
      end->reset_unaccepted();
    }
  }
  waiting_.clear();
  // Their clients send more SYNs, which may reach another listener, also after a power loss.
  for (TcpEnd* const end : std::exchange(half_open_, {})) {
    end->listener_ = nullptr;
    end->drop_half_open();
  }
}

}  // namespace piccolo
