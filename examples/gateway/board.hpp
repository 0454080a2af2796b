#pragma once

// The last value of each topic, on the disk of one node, and the feed of its changes.

#include <map>
#include <string>
#include <tuple>

#include "piccolo/piccolo.hpp"

struct Value {
  std::string topic;
  std::string text;
  std::uint64_t version = 0;  // the higher one wins, and then the higher text
  std::uint64_t change = 0;   // its place in the feed of one node
  auto fields() { return std::tie(topic, text, version, change); }
};

// Planted bugs, for the world.
enum class Bug : std::uint8_t { none, confirms_too_much, restarts_feed };

class Board {
 public:
  Board(piccolo::Env& env, Bug bug) : env_(env), bug_(bug) {}

  piccolo::Task<piccolo::Result<void>> load();
  // Runs until it is canceled.
  piccolo::Task<void> keep_saving();

  // Succeeds when the value is durable on this node.
  piccolo::Task<piccolo::Result<void>> publish(std::string topic, std::string text);
  // Takes a value of another node, unless this one has a newer one.
  void merge(Value value);
  // Waits for the first durable value that comes later in the feed.
  piccolo::Task<piccolo::Result<Value>> next_after(std::uint64_t change);
  std::size_t topics() const { return saved_.size(); }

 private:
  using Feed = std::map<std::uint64_t, Value>;  // by change

  piccolo::Task<piccolo::Result<void>> save();

  piccolo::Env& env_;
  const Bug bug_;
  piccolo::AtomicFile file_{env_.storage, "topics"};
  std::map<std::string, Value> values_;  // by topic
  Feed saved_;
  std::uint64_t last_change_ = 0;
  std::uint64_t last_saved_ = 0;
  piccolo::ConditionVariable changed_;
};
