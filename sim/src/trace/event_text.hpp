#pragma once

// Trace events as text, with the names of hosts and processes.

#include <optional>
#include <string>
#include <unordered_map>

#include "piccolo/sim/detail/recording.hpp"

namespace piccolo::sim {

class EventText {
 public:
  // `recording` must outlive this object.
  explicit EventText(const Recording& recording);

  // "n1 connects to port 19919, connection 3"
  std::string tell(const TraceEvent& event) const;
  // With number and time: "   1234     2.000513  n1 connects ...".
  std::string tell_at(std::uint64_t number) const;

 private:
  struct Ends {
    std::optional<std::uint64_t> client;  // process
    std::optional<std::uint64_t> server;
    std::uint64_t port = 0;
  };

  std::string host(std::uint64_t id) const;
  std::string process(std::uint64_t id) const;
  std::string end_of(std::uint64_t connection, bool server) const;
  std::string stream_text(const TraceEvent& event) const;
  std::string datagram_text(const TraceEvent& event) const;
  std::string packet_text(const TraceEvent& event) const;
  std::string fault_text(const TraceEvent& event) const;
  std::string storage_text(const TraceEvent& event) const;
  std::string socket(std::uint64_t id) const;

  const Recording& recording_;
  std::unordered_map<std::uint64_t, Ends> connections_;
  std::unordered_map<std::uint64_t, std::uint64_t> sockets_;  // process of each socket
};

}  // namespace piccolo::sim
