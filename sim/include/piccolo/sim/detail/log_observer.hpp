#pragma once

// Turns the events of a run into log lines. Derived classes print, keep or filter them.

#include <optional>
#include <string>
#include <string_view>

#include "piccolo/sim/detail/log_line.hpp"
#include "piccolo/sim/detail/message_texts.hpp"
#include "piccolo/sim/run_observer.hpp"

namespace piccolo::sim {

class LogObserver : public RunObserver {
 public:
  // Without `decodes`, only the messages that the world describes have a text.
  explicit LogObserver(LogLevel level, bool decodes = true) noexcept
      : level_(level), decodes_(decodes) {}

  LogLevel level() const noexcept final { return level_; }
  // Overrides of this and `fault_began` must call these functions.
  void follow(World& world) override { world_ = &world; }
  void note(std::string_view text) final;
  void fault_began(const Fault& fault, const FaultScene& scene, TimePoint until) override;
  void fault_ended(const Fault& fault, const FaultScene& scene) final;
  void process_started(ProcessId process) final;
  void process_ended(ProcessId process, bool killed) final;
  void was_late(ProcessId process, const LateSpell& spell) final;
  void listening(ProcessId process, const Endpoint& local) final;
  void connecting(ProcessId process, const Endpoint& remote) final;
  void connect_failed(ProcessId process, const Endpoint& remote, const std::error_code& code) final;
  void name_unknown(ProcessId process, std::string_view name) final;
  void connected(const StreamEnd& end) final;
  void accepted(const StreamEnd& end) final;
  void read(const StreamEnd& end, std::span<const std::byte> bytes) final;
  void wrote(const StreamEnd& end, std::span<const std::byte> bytes) final;
  void stream_failed(const StreamEnd& end, const std::error_code& code) final;
  void closed(const StreamEnd& end) final;
  void datagram_sent(ProcessId process, const Endpoint& from, const Endpoint& to,
                     std::span<const std::byte> bytes) final;
  void datagram_received(ProcessId process, const Endpoint& from, const Endpoint& to,
                         std::span<const std::byte> bytes) final;
  void storage_used(ProcessId process, std::string_view path, const StorageRequest& request,
                    const std::error_code& code) final;
  void disk_lost(ProcessId process, std::string_view what) final;
  void disk_damaged(ProcessId process, std::string_view what) final;
  void logged(ProcessId process, LogLevel level, std::string_view text) final;
  void state_changed(ProcessId process) final;
  void write_shortened(const StreamEnd& end, std::span<const std::byte> offered) final;
  void messages_described(const std::vector<piccolo::detail::MessageDescriber>& describers) final;

 protected:
  virtual void line(LogLine line) = 0;
  World& world() const noexcept { return *world_; }
  const piccolo::detail::MessageTexts& message_texts() const noexcept { return message_texts_; }

 private:
  LogLine line_now(LineKind kind, std::optional<ProcessId> process, std::string text) const;
  void add(LineKind kind, std::optional<ProcessId> process, std::string text);
  void add(LineKind kind, const StreamEnd& end, std::string text);
  void add_transfer(ProcessId process, std::optional<ConnectionId> connection, bool is_sent,
                    const Endpoint& peer, std::size_t bytes, std::string_view message);

  LogLevel level_;
  bool decodes_;
  World* world_ = nullptr;
  piccolo::detail::MessageTexts message_texts_;
};

}  // namespace piccolo::sim
