#pragma once

// The commands of the model, as clients send them, and their replies.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "piccolo/node/store/resp.hpp"
#include "store/model.hpp"

namespace piccolo::sim {

void append_request(std::string& to, const StoreModel::Input& input);
// MGET or MSET as a command for each of the two keys, which must be just as atomic.
enum class Grouping : std::uint8_t { transaction, script };
// Returns the number of requests. `store_output` understands the reply to the last one.
std::size_t append_grouped(std::string& to, const StoreModel::Input& input, Grouping grouping);

// Nothing if no command of the model has such a reply.
std::optional<StoreModel::Output> store_output(const store::ReplyValue& reply);

}  // namespace piccolo::sim
