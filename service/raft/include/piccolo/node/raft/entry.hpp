#pragma once

// What the replicated log consists of. The names are those of the Raft paper: Ongaro and
// Ousterhout, "In Search of an Understandable Consensus Algorithm", extended version, 2014.
// Sections marked with "thesis" are those of Ongaro's thesis, "Consensus: Bridging Theory and
// Practice", 2014.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace piccolo::raft {

using Term = std::uint64_t;   // 0 before the first election
using Index = std::uint64_t;  // of an entry; the first has 1

// Never 0. It belongs to the files of a server, not to its address: a server that has lost its
// files gets another id. So it cannot vote as if it still had them.
using ServerId = std::uint64_t;

struct Server {
  ServerId id = 0;
  std::string address;  // for the program; not used here
  bool votes = true;    // false: a learner, which gets the log but does not count
  bool operator==(const Server&) const = default;
};

struct Configuration {
  std::vector<Server> servers;

  const Server* find(ServerId id) const noexcept;
  bool has_voter(ServerId id) const noexcept;
  std::size_t voters() const noexcept;
  std::size_t majority() const noexcept { return voters() / 2 + 1; }
  bool operator==(const Configuration&) const = default;
};

// The content of an entry with a configuration.
std::string to_text(const Configuration& configuration);
std::optional<Configuration> configuration_from(std::string_view text);

struct Entry {
  enum class Kind : std::uint8_t {
    command = 0,        // for the state machine
    configuration = 1,  // section 6: in effect from the moment it is in the log
    no_op = 2,          // section 8: the first entry of each leader
  };

  Term term = 0;
  Kind kind = Kind::command;
  std::shared_ptr<const std::string> data;  // never null; logs and messages share it

  std::size_t bytes() const noexcept { return sizeof(Entry) + data->size(); }
};

// Identifies an entry, and so the whole log up to it ("Log Matching Property", section 5.3).
struct Position {
  Index index = 0;
  Term term = 0;
  bool operator==(const Position&) const = default;
};

// The state machine after this entry.
struct Snapshot {
  Position last_included;
  Configuration configuration;  // as of this entry
  bool operator==(const Snapshot&) const = default;
};

}  // namespace piccolo::raft
