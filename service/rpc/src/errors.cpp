#include "errors.hpp"

#include <string>

#include "piccolo/core/error.hpp"

namespace piccolo::rpc {
namespace {

class RpcCategory final : public std::error_category {
 public:
  const char* name() const noexcept override { return "rpc"; }
  std::string message(int code) const override { return std::string(detail::rpc_error_name(code)); }
};

}  // namespace

std::error_code make_error_code(Error error) noexcept {
  static const RpcCategory category;
  return {static_cast<int>(error), category};
}

std::error_code make_error_code(StreamError error) noexcept {
  return {static_cast<int>(error), make_error_code(Error::overloaded).category()};
}

bool may_have_been_executed(const std::error_code& code) noexcept {
  return code != std::errc::not_connected && code != Error::unknown_request &&
         code != Error::bad_request && code != Error::overloaded && code != Error::shutting_down &&
         code != Error::request_too_long && code != StreamError::streams_not_supported;
}

namespace detail {

static_assert(static_cast<int>(Error::reply_too_long) == remote_codes);
static_assert(static_cast<int>(wrong_member) ==
              static_cast<int>(StreamError::streams_not_supported) + 1);
static_assert(static_cast<std::size_t>(own_identity) == error_names.size());

Frame error_frame(std::uint64_t id, const std::error_code& of_rpc) noexcept {
  return {.kind = Kind::error, .id = id, .code = static_cast<std::uint16_t>(of_rpc.value())};
}

// The errors of a nested call must not look like those of this one.
std::optional<Frame> handler_error_frame(std::uint64_t id, const std::error_code& error) noexcept {
  const bool is_posix =
      error.category() == std::generic_category() || error.category() == std::system_category();
  if ((!is_posix && error.category() != piccolo_category()) || !may_have_been_executed(error) ||
      is_canceled(error) || error.value() <= 0 || error.value() > UINT16_MAX)
    return std::nullopt;
  return Frame{.kind = Kind::error,
               .id = id,
               .origin = is_posix ? Origin::posix : Origin::piccolo,
               .code = static_cast<std::uint16_t>(error.value())};
}

std::error_code error_of(const Frame& frame) noexcept {
  if (frame.origin == Origin::rpc && frame.code >= 1 && frame.code <= remote_codes)
    return static_cast<Error>(frame.code);
  const bool is_posix = frame.origin == Origin::posix;
  const std::error_code error(frame.code, is_posix ? std::generic_category() : piccolo_category());
  const bool is_known =
      (is_posix || frame.origin == Origin::piccolo) && handler_error_frame(0, error);
  return is_known ? error : Error::handler_failed;
}

std::error_code stream_error_of(const Frame& frame) noexcept {
  if (frame == error_frame(frame.id, StreamError::drained)) return StreamError::drained;
  const std::error_code error = error_of(frame);
  return error == Errc::end_of_stream ? Error::handler_failed : error;
}

std::string_view why_undecodable(const DecodeBudget& budget) noexcept {
  return budget.is_exceeded()
             ? "it decodes to more than `memory_bytes_max`; send less at once, or raise that limit"
             : "use the same fields on both sides";
}

std::string_view explanation_of(const std::error_code& error) noexcept {
  if (error == Error::bad_protocol)
    return " (it is not using piccolo::rpc; check the port, and use TLS on both sides or on "
           "neither)";
  if (error == Error::other_version) return " (it has another version of the protocol)";
  if (error == Error::peer_silent) return " (nothing arrived within `silence_timeout`)";
  if (error == Error::peer_not_reading) return " (it does not take its replies)";
  if (error == Errc::message_too_long) return " (it sent more than `message_bytes_max`)";
  return {};
}

}  // namespace detail
}  // namespace piccolo::rpc
