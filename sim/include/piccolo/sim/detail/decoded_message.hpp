#pragma once

// One request, reply or other piece of what a program has sent.

#include <cstddef>
#include <cstdint>
#include <string>

namespace piccolo::detail {

struct DecodedMessage {
  // Offsets in its direction of the stream. A message replaces an earlier one with the same
  // `begin`, which was not complete.
  std::uint64_t begin = 0;
  std::uint64_t end = 0;
  bool is_complete = true;
  // For people, with secrets masked, but not yet shortened or printable. Empty: show the size.
  std::string text = {};

  // The rest is only used to follow a value.
  std::string content = {};  // its data without framing, and with its secrets; never shown
  std::size_t known = 0;     // so many bytes at the start of `content` were in an earlier message
  bool is_binary = false;    // `content` is not only text
  std::string subject = {};  // what a retry has in common with it, if that is not all of `content`
  // A request and its replies have the same number. 0: the message is neither.
  std::uint64_t exchange = 0;
  bool needs_reply = false;
  bool is_error = false;
  bool is_client_error = false;   // the error answers the request, as 404 does, and is no outage
  std::uint64_t transaction = 0;  // counts those of the connection; 0: outside of them
  bool ends_transaction = false;
};

}  // namespace piccolo::detail
