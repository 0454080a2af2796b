#pragma once

// One peer of a set: its handshake, its joins and losses, and the lookups of its name.

#include <string>

#include "piccolo/core/detail/peer_dialer.hpp"
#include "piccolo/core/peer_set.hpp"

namespace piccolo::detail {

class PeerMember : public PeerDialer {
 public:
  PeerMember(BasicPeerSet& set, const HostPort& host, const std::string& name)
      : PeerDialer(set.env_, host, set.options_.timing, set.self_, set.table_),
        set_(set),
        name_(name) {}
  ~PeerMember() override {
    leave();
    if (!set_.list_.contains(host_)) set_.left_out_.erase(host_);
  }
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
  void resolved(std::span<const Endpoint> /*addresses*/) override { set_.left_out_.erase(host_); }
  void left_out() override { set_.left_out_.insert(host_); }
  void join();

 private:
  Task<Result<void>> use(Stream stream) final;
  void lookup_failed(const std::error_code& error) final { connect_failed(error); }
  void connect_failed(const std::error_code& error) final;
  void hides_other_node(const Endpoint& other) final;
  Task<void> until_moved();
  void leave() noexcept;
  void report_loss(LogLevel level, std::string_view why);

  BasicPeerSet& set_;
  const std::string& name_;
  Endpoint local_;
  Endpoint remote_;
  bool has_joined_ = false;
  std::error_code last_error_;
};

}  // namespace piccolo::detail
