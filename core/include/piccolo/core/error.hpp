#pragma once

// Error codes. Errors from the kernel keep their POSIX names in `std::generic_category`
// (`std::errc::connection_refused` and so on). Only errors without an errno are declared here.

#include <string_view>
#include <system_error>

#include "piccolo/core/result.hpp"

namespace piccolo {

// Piccolo's own errors; those of the operating system are `std::errc`.
enum class Errc {
  end_of_stream = 1,       // the peer ended the stream before all requested bytes arrived
  mailbox_closed = 2,      // no more values will be sent, or nobody will receive them
  host_not_found = 3,      // the name does not exist (EAI_NONAME)
  resolve_again = 4,       // the name server did not answer (EAI_AGAIN)
  concurrent_read = 5,     // misuse: a second read on a stream while the first one is pending
  concurrent_write = 6,    // misuse: the same for writes
  concurrent_accept = 7,   // misuse: the same for accepts on one listener
  concurrent_receive = 8,  // misuse: the same for receives on one datagram socket
  concurrent_send = 9,     // misuse: the same for sends
  invalid_path = 10,       // a path that leaves the process's folder, or has an empty name in it
  no_folder = 11,          // the environment was given no folder for files
  folder_in_use = 12,      // another process uses the folder
  damaged_data = 13,       // a file does not have the content that was written to it
  unknown_version = 14,    // another version of Piccolo wrote the file, in another format
  foreign_data = 15,       // the folder has the data of another server or cluster
  line_too_long = 16,      // the peer sent a line above the limit of `Stream::read_line`
  message_too_long = 17,   // the same for `Stream::read_message`
  tls_required = 18,       // a member refuses to open a port without TLS to other machines
};

const std::error_category& piccolo_category() noexcept;
std::error_code make_error_code(Errc code) noexcept;

inline std::unexpected<std::error_code> failure(Errc code) noexcept {
  return std::unexpected(make_error_code(code));
}

// The name that this project uses for the code everywhere: "connection_refused", "end_of_stream".
// Unlike `error_code::message()`, it does not depend on the locale or the C library. Codes without
// a name are printed as "errno_71".
std::string error_name(const std::error_code& code);

inline bool is_canceled(const std::error_code& code) noexcept {
  return code == std::errc::operation_canceled;
}

}  // namespace piccolo

template <>
struct std::is_error_code_enum<piccolo::Errc> : std::true_type {};
