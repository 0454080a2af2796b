#pragma once

// The records on the disk of one node. Their numbers begin with 1.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "piccolo/piccolo.hpp"

struct Record {
  std::uint64_t id = 0;
  std::uint64_t seal = 0;
  std::string text;
  auto fields() { return std::tie(id, seal, text); }
};

class Records {
 public:
  // It is told of each record that is durable.
  using Observer = std::function<void(std::uint64_t number, std::uint64_t id)>;

  Records(piccolo::Env& env, Observer stored) : log_(env, "journal"), stored_(std::move(stored)) {}

  piccolo::Task<piccolo::Result<void>> open();
  // Returns its number. It is durable after the next `sync`.
  std::uint64_t add(const Record& record);
  piccolo::Task<piccolo::Result<void>> sync();
  // Waits until this record is durable.
  piccolo::Task<piccolo::Result<Record>> read(std::uint64_t number);
  // After an error of the disk, this object must be replaced.
  piccolo::Task<std::error_code> until_failed();

  std::optional<std::uint64_t> number_of(std::uint64_t id) const;
  std::uint64_t added() const { return ids_.size(); }
  std::uint64_t durable() const { return durable_; }

 private:
  void note_error(const std::error_code& error);

  piccolo::RecordLog log_;
  Observer stored_;
  std::vector<std::uint64_t> ids_;
  std::map<std::uint64_t, std::uint64_t> numbers_;  // by id
  std::uint64_t durable_ = 0;
  piccolo::ConditionVariable synced_;
  piccolo::Mailbox<std::error_code> errors_{1};
};
