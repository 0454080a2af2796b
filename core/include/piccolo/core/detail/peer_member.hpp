#pragma once

// One peer of a set: its handshake, its joins and losses, and the lookups of its name.

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "piccolo/core/detail/peer_dialer.hpp"
#include "piccolo/core/peer_set.hpp"

namespace piccolo::detail {

// It must fit into the hello of RPC.
inline constexpr std::size_t identity_bytes_max = 200;

// Whether an entry of `hosts` stands for the member with this identity.
bool is_entry_of(std::string_view identity, const HostPort& entry);

class PeerMember : public PeerDialer {
 public:
  PeerMember(BasicPeerSet& set, const HostPort& host, const std::string& name)
      : PeerDialer(set.env_, host, set.options_.timing, set.options_.lookup_interval, set.self_,
                   set.table_),
        set_(set),
        name_(name) {}
  ~PeerMember() override;
  PeerMember(const PeerMember&) = delete;
  PeerMember& operator=(const PeerMember&) = delete;

 protected:
  // Calls `join`, unless the peer is of no use. Returns why it has ended, if it knows.
  virtual Task<std::error_code> converse(Stream& stream) = 0;
  // For the log.
  virtual std::string cause_text(const std::error_code& error) const;
  virtual bool is_planned(const std::error_code& error) const noexcept {
    return is_canceled(error);
  }
  void resolved(std::span<const Endpoint> addresses) override;
  void left_out(bool is_self) override;
  // True if the host is listed, and not only the member of a group, which has no name of its own.
  bool is_listed() const noexcept { return set_.list_.is_listed(host_); }
  // The other listed member that a server with these names proves to be, if any. The names are its
  // identity, or its own entries, which come with an instance: see introduction.hpp.
  std::optional<HostPort> other_member(std::span<const std::string> names,
                                       std::optional<std::uint64_t> instance) const;
  void join();

 private:
  Task<Result<void>> use(Stream stream) final;
  void lookup_failed(const std::error_code& error) final;
  void log_failure(const std::error_code& error);
  void connect_failed(const std::error_code& error) final;
  void hides_other_node(const Endpoint& other) final;
  bool is_own_entry() const final { return is_entry_of(set_.options_.identity, host_); }
  // Returns why the name no longer leads to this peer.
  Task<std::string_view> until_moved();
  void leads_elsewhere() noexcept;
  void leave() noexcept;
  void report_loss(LogLevel level, std::string_view why);

  BasicPeerSet& set_;
  const std::string& name_;
  Endpoint local_;
  Endpoint remote_;
  bool has_joined_ = false;
  bool has_led_elsewhere_ = false;  // the host has resolved to another node at some time
  std::error_code last_error_;
};

}  // namespace piccolo::detail
