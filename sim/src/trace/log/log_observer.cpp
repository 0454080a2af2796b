#include "piccolo/sim/detail/log_observer.hpp"

#include <fmt/format.h>

#include <utility>

#include "piccolo/config/printable.hpp"
#include "piccolo/core/detail/task_name.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/net_sim/detail/fault_effects.hpp"
#include "piccolo/net_sim/detail/outside_volumes.hpp"
#include "trace/traffic/decoder.hpp"

namespace piccolo::sim {

LogLine LogObserver::line_now(LineKind kind, std::optional<ProcessId> process,
                              std::string text) const {
  const std::uint64_t events = world_->trace().count();
  LogLine line;
  line.at = world_->now();
  line.event = events == 0 ? 0 : events - 1;
  line.kind = kind;
  line.process = process;
  line.text = std::move(text);
  return line;
}

void LogObserver::add(LineKind kind, std::optional<ProcessId> process, std::string text) {
  line(line_now(kind, process, std::move(text)));
}

void LogObserver::add(LineKind kind, const StreamEnd& end, std::string text) {
  LogLine made = line_now(kind, end.process, std::move(text));
  made.connection = end.connection;
  line(std::move(made));
}

void LogObserver::add_transfer(ProcessId process, std::optional<ConnectionId> connection,
                               bool is_sent, const Endpoint& peer, std::size_t bytes,
                               std::string_view message) {
  const std::string_view verb =
      connection ? (is_sent ? "wrote" : "read") : (is_sent ? "sent" : "received");
  const std::string what =
      message.empty() ? fmt::format("{}{} bytes", connection ? "" : "a datagram of ", bytes)
                      : std::string(message);
  LogLine made = line_now(connection ? LineKind::data : LineKind::datagram, process,
                          fmt::format("{} {} {} {}", verb, what, is_sent ? "to" : "from",
                                      peer.canonical().to_string()));
  made.connection = connection;
  made.has_message = !message.empty();
  made.is_request_or_reply = is_sent && made.has_message && !traffic::is_rpc_upkeep(message);
  line(std::move(made));
}

void LogObserver::messages_described(
    const std::vector<piccolo::detail::MessageDescriber>& describers) {
  message_texts_ = piccolo::detail::MessageTexts(describers, decodes_);
}

void LogObserver::note(std::string_view text) {
  add(LineKind::note, std::nullopt, std::string(text));
}

void LogObserver::fault_began(const Fault& fault, const FaultScene& scene, TimePoint /*until*/) {
  const auto watched = piccolo::detail::FaultEffects::of(*world_).latest(fault.kind);
  add(LineKind::fault, std::nullopt,
      piccolo::detail::with_remark(describe(fault, scene), watched ? watched->remark : ""));
}

void LogObserver::fault_ended(const Fault& fault, const FaultScene& scene) {
  add(LineKind::fault, std::nullopt, "ended: " + describe(fault, scene));
}

void LogObserver::process_started(ProcessId process) {
  LogLine made = line_now(LineKind::process, process, "process started");
  made.mark = LineMark::started;
  line(std::move(made));
}

void LogObserver::process_ended(ProcessId process, bool killed) {
  LogLine made = line_now(LineKind::process, process, killed ? "process killed" : "process ended");
  made.mark = killed ? LineMark::killed : LineMark::ended;
  line(std::move(made));
}

// Most delays are short, and change no order.
void LogObserver::was_late(ProcessId process, const LateSpell& spell) {
  using enum LateSpell::End;
  if (spell.end == only_delayed && spell.length < std::chrono::milliseconds(1)) return;
  const std::string task =
      fmt::format("`{}` at line {}", piccolo::detail::task_name(spell.task), spell.line);
  const std::string by = spell.length == Duration(0) ? "" : " by " + format_duration(spell.length);
  LogLine made = line_now(
      LineKind::process, process,
      spell.end == killed        ? fmt::format("is late{}: {} is ready, but never runs", by, task)
      : spell.end == interleaved ? fmt::format("is late{}: other events came before {}", by, task)
                                 : fmt::format("is late{}: {} had to wait", by, task));
  made.is_routine = spell.end != killed;
  line(std::move(made));
}

void LogObserver::listening(ProcessId process, const Endpoint& local) {
  add(LineKind::listen, process, fmt::format("listens on {}", local.to_string()));
}

void LogObserver::connecting(ProcessId process, const Endpoint& remote) {
  add(LineKind::connect, process, fmt::format("connects to {}", remote.to_string()));
}

void LogObserver::connect_failed(ProcessId process, const Endpoint& remote,
                                 const std::error_code& code) {
  LogLine made =
      line_now(LineKind::connect, process,
               fmt::format("connect to {} failed: {}", remote.to_string(), error_name(code)));
  if (code == std::errc::connection_refused) made.mark = LineMark::refused;
  line(std::move(made));
}

void LogObserver::name_unknown(ProcessId process, std::string_view name) {
  add(LineKind::connect, process,
      fmt::format("lookup of `{}` failed: no such host", printable(name)));
}

void LogObserver::connected(const StreamEnd& end) {
  add(LineKind::connect, end, fmt::format("connected to {}", end.remote.canonical().to_string()));
}

void LogObserver::accepted(const StreamEnd& end) {
  add(LineKind::connect, end, fmt::format("accepted {}", end.remote.canonical().to_string()));
}

void LogObserver::read(const StreamEnd& end, std::span<const std::byte> bytes) {
  if (bytes.empty()) {
    return add(LineKind::stream, end,
               fmt::format("end of stream from {}", end.remote.canonical().to_string()));
  }
  add_transfer(end.process, end.connection, false, end.remote, bytes.size(),
               message_texts_.read(end, bytes.size()));
}

void LogObserver::write_shortened(const StreamEnd& /*end*/, std::span<const std::byte> offered) {
  message_texts_.write_shortened(offered);
}

void LogObserver::wrote(const StreamEnd& end, std::span<const std::byte> bytes) {
  add_transfer(end.process, end.connection, true, end.remote, bytes.size(),
               message_texts_.wrote(end, bytes));
}

void LogObserver::stream_failed(const StreamEnd& end, const std::error_code& code) {
  add(LineKind::stream, end,
      fmt::format("stream with {} failed: {}", end.remote.canonical().to_string(),
                  error_name(code)));
}

void LogObserver::closed(const StreamEnd& end) {
  add(LineKind::stream, end,
      fmt::format("closed the stream with {}", end.remote.canonical().to_string()));
}

void LogObserver::datagram_sent(ProcessId process, const Endpoint& from, const Endpoint& to,
                                std::span<const std::byte> bytes) {
  add_transfer(process, std::nullopt, true, to, bytes.size(),
               message_texts_.datagram_sent(from, to, bytes));
}

void LogObserver::datagram_received(ProcessId process, const Endpoint& from, const Endpoint& to,
                                    std::span<const std::byte> bytes) {
  add_transfer(process, std::nullopt, false, from, bytes.size(),
               message_texts_.datagram(to, bytes));
}

void LogObserver::storage_used(ProcessId process, std::string_view path,
                               const StorageRequest& request, const std::error_code& code) {
  std::string text = fmt::format("{} `{}`", storage_call_name(request.kind), path);
  if (request.kind == StorageRequest::Kind::rename)
    text += fmt::format(" to `{}`", request.new_path);
  if (const std::size_t bytes = request.data.size() + request.buffer.size(); bytes > 0) {
    text += fmt::format(", {} bytes", bytes);
    if (request.kind != StorageRequest::Kind::append) text += fmt::format(" at {}", request.offset);
  }
  if (code) text += fmt::format(": {}", error_name(code));
  LogLine made = line_now(LineKind::storage, process, std::move(text));
  if (code) {
    made.mark = LineMark::failed;
  } else if (request.is_sync()) {
    made.mark = LineMark::synced;
  }
  line(std::move(made));
}

void LogObserver::disk_lost(ProcessId process, std::string_view what) {
  const char* const cause =
      what.ends_with(piccolo::detail::lost_outside_volumes) ? "" : "power loss: ";
  LogLine made = line_now(LineKind::process, process, fmt::format("{}{}", cause, what));
  made.mark = LineMark::undone;
  line(std::move(made));
}

void LogObserver::disk_damaged(ProcessId process, std::string_view what) {
  add(LineKind::fault, process, fmt::format("damage: {}", what));
}

void LogObserver::state_changed(ProcessId process) {
  LogLine made =
      line_now(LineKind::log, process, "state: " + world_->state_of(process).to_string());
  made.level = LogLevel::info;
  made.mark = LineMark::state;
  if (made.level >= level_) line(std::move(made));
}

void LogObserver::logged(ProcessId process, LogLevel level, std::string_view text) {
  if (level < level_) return;
  LogLine made = line_now(LineKind::log, process, std::string(text));
  made.level = level;
  line(std::move(made));
}

}  // namespace piccolo::sim
