#pragma once

// The messages between a runner and its worker processes, in binary form. Both run the same program
// on the same machine, so the format can change at any time. Files use the JSON of report_json.hpp.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "workers/run_request.hpp"

namespace piccolo::sim {

struct RequestMessage {
  std::uint64_t run = 0;  // number of the run
  bool keep_log = false;  // in the worker's record
  RunRequest request;
};

struct ReplyMessage {
  std::uint64_t run = 0;
  Duration took{0};          // real time
  std::string errors;        // standard error of the run
  RunReply reply;            // empty if the run threw an exception
  bool is_log_line = false;  // the run goes on
  bool threw = false;
  bool bad_argument = false;  // the exception was a `std::invalid_argument`
  bool bad_usage = false;     // it was a `UsageError`
  std::string exception;      // text of the exception
};

// Append a message, preceded by its length.
void append(const RequestMessage& message, std::string& to);
void append(const ReplyMessage& message, std::string& to);

// Removes the first message from the bytes. Returns nothing if it is not complete yet. Throws
// `std::runtime_error` if the bytes are not a message.
std::optional<RequestMessage> take_request(std::string_view& bytes);
std::optional<ReplyMessage> take_reply(std::string_view& bytes);

}  // namespace piccolo::sim
