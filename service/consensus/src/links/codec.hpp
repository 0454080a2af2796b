#pragma once

// Encodes what members send to each other. Numbers are little-endian. What `decode` accepts is
// valid, but its content can be anything.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "piccolo/consensus/detail/names.hpp"
#include "piccolo/core/time.hpp"
#include "piccolo/node/raft/message.hpp"

namespace piccolo::consensus::link {

// The first message in each direction. All versions can read `versions`.
struct Introduction {
  Introduction() = default;
  explicit Introduction(Hello self, ProtocolVersions own = ProtocolVersions())
      : versions(own), hello(std::move(self)) {}
  std::string application;  // empty for the store
  ProtocolVersions versions;
  Hello hello;             // only read if the versions overlap with ours
  Duration clock{0};       // `Links::now` of the sender
  Duration wall_clock{0};  // of the sender, since 1970
};

// A message that is answered. Its number is unique on the connection.
template <class T>
struct Numbered {
  Numbered() = default;
  Numbered(std::uint64_t unique, T content) : number(unique), message(std::move(content)) {}
  std::uint64_t number = 0;
  T message;
};

// Appends the encoded message. The text of a slice or a request comes from elsewhere, so that it is
// copied only once.
void encode(std::string& to, const Introduction& introduction);
void encode(std::string& to, const raft::Message& message);
void encode(std::string& to, const Numbered<SnapshotSlice>& slice, std::string_view data);
void encode(std::string& to, const Numbered<ForwardedRequest>& request, std::string_view requests);
void encode(std::string& to, const Numbered<ForwardResult>& reply);

// T is one of the types above. Empty if `bytes` is not exactly one such message.
template <class T>
std::optional<T> decode(std::string_view bytes);

}  // namespace piccolo::consensus::link
