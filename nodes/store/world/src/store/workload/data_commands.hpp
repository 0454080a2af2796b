#pragma once

// Random commands on keys, with all their options. They are valid, but may fail on the data.

#include <cstdint>
#include <string>

#include "piccolo/core/random.hpp"
#include "store/reference/reference.hpp"
#include "store/workload/workload.hpp"

namespace piccolo::sim {

enum class WritePlace : std::uint8_t {
  alone,
  in_transaction,
  before_login,  // the store accepts only short commands with few arguments
};

const std::string& draw_key(const StoreWorkload& workload, Draws& draws);
std::string draw_pattern(Draws& draws);  // of keys
CommandWords draw_read(const StoreWorkload& workload, Draws& draws);
// collection_commands.cpp
CommandWords draw_collection_read(const StoreWorkload& workload, Draws& draws);
CommandWords draw_collection_write(const StoreWorkload& workload, Draws& draws);

CommandWords draw_write(StoreWorkload& workload, Draws& draws, WritePlace place);

}  // namespace piccolo::sim
