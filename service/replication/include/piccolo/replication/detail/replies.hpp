#pragma once

// Decodes the reply to a command or query.

#include <string>
#include <type_traits>
#include <utility>

#include "piccolo/core/task.hpp"
#include "piccolo/replication/error.hpp"
#include "piccolo/rpc/codec.hpp"

namespace piccolo::replication::detail {

template <class Reply>
Result<Reply> reply_from(const Result<std::string>& bytes) {
  if (!bytes) return failure(bytes.error());
  Result<Reply> reply;
  if constexpr (!std::is_void_v<Reply>) reply = rpc::Codec<Reply>::decode(std::string_view(*bytes));
  if (!reply) reply = failure(make_error_code(Error::bad_reply));
  return reply;
}

template <class Reply>
Task<Result<Reply>> decoded(Task<Result<std::string>> exchange) {
  const Result<std::string> bytes = co_await std::move(exchange);
  co_return detail::reply_from<Reply>(bytes);
}

}  // namespace piccolo::replication::detail
