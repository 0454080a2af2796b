#include "links/connection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <span>

#include "piccolo/config/printable.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo::consensus::link {
namespace {

// Before the peer has introduced itself, it may be anyone.
constexpr std::size_t hello_bytes_max = 4096;
// More than a hello or a vote, which also come from a server that no longer leads.
constexpr std::size_t long_message_bytes = 2 * hello_bytes_max;
// A larger buffer is not kept for the next messages.
constexpr std::size_t kept_buffer_max = std::size_t{1} << 20U;

}  // namespace

Task<Result<void>> Connection::introduce() {
  add_hello();
  const auto sent = co_await write_queue();
  if (!sent) co_return sent;
  const auto first = co_await receive();
  if (!first) co_return failure(first.error());
  if (first->kind != FrameKind::hello) co_return failure(Errc::damaged_data);
  co_return Result<void>();
}

void Connection::add_hello() {
  Introduction introduction(self_, versions());
  introduction.application = options_.application;
  introduction.clock = deadline_clock_.now().time_since_epoch();
  introduction.wall_clock = env_.clock.wall_now().time_since_epoch();
  add(FrameKind::hello, introduction);
}

std::optional<WallTime> Connection::wall_clock_of_peer() const noexcept {
  if (version() < 9) return std::nullopt;
  const Duration sent = std::clamp(peer_.wall_clock, Duration(0), Duration::max() / 4 * 3);
  return WallTime(sent + (env_.clock.now() - hello_arrived_at_));
}

// When the last hello arrived, the peer's clock was at least at the time in it. This clock may run
// up to a quarter faster than that one.
TimePoint Connection::set_deadline(ForwardedRequest& request, Duration lifetime) const noexcept {
  const TimePoint now = env_.clock.now();
  if (version() < 7) return saturating_add(now, options_.timing.reply_timeout);
  const Duration after_hello = saturating_add(now, lifetime) - hello_arrived_at_;
  request.deadline = saturating_add(TimePoint(peer_.clock), after_hello).time_since_epoch();
  return saturating_add(saturating_add(hello_arrived_at_, after_hello), after_hello / 4);
}

// A server of protocol 2 would skip the commands that it does not know. It does not read
// `used_version`, but it reports versions that it does not speak. The same goes for protocol 8 and
// `used_format`.
ProtocolVersions Connection::versions() const noexcept {
  ProtocolVersions own = options_.versions;
  if (self_.health.used_version > 1)
    own.oldest = std::clamp<std::uint16_t>(3, own.oldest, own.newest);
  if (self_.health.used_format > 1)
    own.oldest = std::clamp<std::uint16_t>(9, own.oldest, own.newest);
  return own;
}

Conflict Connection::conflict() const noexcept {
  const auto differ = [](std::uint64_t a, std::uint64_t b) { return a != 0 && b != 0 && a != b; };
  if (!has_hello_) return Conflict::none;
  const Hello& peer = peer_.hello;
  if (peer_.application != options_.application) return Conflict::versions;
  if (!versions().overlap(peer_.versions)) return Conflict::versions;
  if (peer.data_version < self_.health.used_version) return Conflict::versions;
  if (self_.data_version < peer.health.used_version) return Conflict::versions;
  if (peer.format < self_.health.used_format || self_.format < peer.health.used_format)
    return Conflict::versions;
  if (differ(peer.cluster, self_.cluster)) return Conflict::clusters;
  const bool is_copy = peer.server == self_.server && differ(peer.instance, self_.instance);
  return is_copy ? Conflict::identity : Conflict::none;
}

std::string Connection::describe_conflict() const {
  const ProtocolVersions own = versions();
  const Hello& peer = peer_.hello;
  switch (conflict()) {
    case Conflict::none:
      break;
    case Conflict::versions:
      if (peer_.application != options_.application) {
        const auto name = [](const std::string& application) {
          return application.empty() ? "Piccolo's store" : "`" + printable(application, 80) + "`";
        };
        return fmt::format("runs {}, but this member runs {}; fix {}", name(peer_.application),
                           name(options_.application), options_.terms.hosts);
      }
      if (peer.server != 0 && peer.data_version < self_.health.used_version) {
        return fmt::format("knows only data version {} but the {} uses {}; upgrade that member",
                           peer.data_version, options_.terms.service, self_.health.used_version);
      }
      if (self_.data_version < peer.health.used_version) {
        return fmt::format(
            "uses data version {} but this member knows only {}; upgrade this member",
            peer.health.used_version, self_.data_version);
      }
      if (peer.server != 0 && peer.format < self_.health.used_format) {
        return fmt::format(
            "knows only format {} but the {} uses {}; build that member with a newer Piccolo",
            peer.format, options_.terms.service, self_.health.used_format);
      }
      if (self_.format < peer.health.used_format) {
        return fmt::format(
            "uses format {} but this member knows only {}; build this member with a newer Piccolo",
            peer.health.used_format, self_.format);
      }
      return fmt::format(
          "supports protocol versions {} to {}, this member {} to {}; upgrade {} member",
          peer_.versions.oldest, peer_.versions.newest, own.oldest, own.newest,
          peer_.versions.newest < own.oldest ? "that" : "this");
    case Conflict::clusters:
      return fmt::format(
          "belongs to cluster {:016x}, this member to {:016x}; fix {}, or have one of them "
          "join the other cluster with an empty directory",
          peer_.hello.cluster, self_.cluster, options_.terms.hosts);
    case Conflict::identity:
      return "runs with a copy of this member's files; start one of them with an empty directory";
  }
  return {};
}

Task<Result<Frame>> Connection::receive() {
  const std::size_t content_max = peer_.hello.server == 0 ? hello_bytes_max : options_.frame_bytes;
  for (;;) {
    const Result<std::optional<Frame>> next = reader_.next(content_max);
    if (!next) co_return failure(next.error());
    if (*next) {
      const Frame frame = **next;
      if (frame.kind == FrameKind::hello) {
        auto hello = decode<Introduction>(frame.content);
        const raft::ServerId before = peer_.hello.server;
        if (!hello || (before != 0 && before != hello->hello.server)) {
          co_return failure(Errc::damaged_data);
        }
        peer_ = *std::move(hello);
        has_hello_ = true;
        hello_arrived_at_ = env_.clock.now();
        if (conflict() != Conflict::none) co_return failure(std::errc::protocol_error);
      }
      co_return frame;
    }
    if (reader_.unread() > long_message_bytes) report_progress();
    const std::span<std::byte> room = reader_.room();
    const auto got =
        co_await with_timeout(env_.clock, options_.timing.idle_timeout, stream_.read_some(room));
    if (!got) co_return failure(got.error());
    if (*got == 0) co_return failure(Errc::end_of_stream);
    reader_.received(*got);
  }
}

void Connection::report_progress() {
  const TimePoint now = env_.clock.now();
  if (now < next_report_) return;
  next_report_ = saturating_add(now, options_.progress_interval);
  handler_.receiving(peer().server);
}

Task<Result<void>> Connection::write() {
  const Duration pause = options_.timing.idle_timeout / 4;
  TimePoint hello_at = saturating_add(env_.clock.now(), pause);
  for (;;) {
    const auto written = co_await write_queue();
    if (!written) co_return written;
    const TimePoint now = env_.clock.now();
    if (now >= hello_at) {
      hello_at = saturating_add(now, pause);
      add_hello();
      continue;
    }
    const auto woken = co_await with_timeout(env_.clock, hello_at - now, wake_.receive());
    if (!woken && woken.error() != std::errc::timed_out) co_return failure(woken.error());
  }
}

Task<Result<void>> Connection::write_queue() {
  writing_.swap(queue_);
  std::span<const std::byte> left = std::as_bytes(std::span(writing_));
  while (!left.empty()) {
    const auto taken = co_await stream_.write_some(left);
    if (!taken) co_return failure(taken.error());
    left = left.subspan(*taken);
    taken_ += *taken;
    for (const auto& [position, mailbox] : writes_) {
      if (position > taken_) break;
      mailbox->try_send(Wake());
    }
  }
  writing_.clear();
  if (writing_.capacity() > kept_buffer_max) writing_.shrink_to_fit();
  co_return Result<void>();
}

Task<Result<void>> Connection::all_taken() {
  if (taken_ == added_) co_return Result<void>();
  const auto reached = co_await wait_for(writes_, added_);
  if (!reached) co_return failure(reached.error());
  co_return Result<void>();
}

void Connection::close() noexcept {
  is_closed_ = true;
  for (const auto& [position, mailbox] : writes_) mailbox->close();
  for (const auto& [number, mailbox] : calls_) mailbox->try_send(ForwardResult());
}

}  // namespace piccolo::consensus::link
