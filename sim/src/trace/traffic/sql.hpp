#pragma once

// What the protocols of PostgreSQL and MySQL have in common.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "trace/traffic/decoder.hpp"
#include "trace/traffic/secrets.hpp"

namespace piccolo::sim::traffic {

// Whether an error with this SQLSTATE is about the statement's data, as a duplicate key is.
inline bool answers_statement(std::string_view state) noexcept {
  return state.starts_with("22") || state.starts_with("23");
}

// What statements say about the secrets in their results.
class SqlSecrets {
 public:
  void add(std::string_view statement, SqlDialect dialect);
  void hide_all() noexcept { hides_all_ = true; }

  bool any() const noexcept { return hides_all_ || !names_.empty(); }
  // Whether each column is secret. All are, unless each secret name of the statements is a column:
  // `SELECT value FROM settings WHERE name = 'api_token'`.
  std::vector<bool> of_columns(const std::vector<std::string>& columns) const;

 private:
  std::vector<std::string> names_;
  bool hides_all_ = false;
};

// Numbers the transactions of a connection.
class SqlTransactions {
 public:
  // Sets the message's `transaction` and `ends_transaction`. `line` is its statement on one line.
  void add(std::string_view line, Message& message);
  // For transactions that begin or end without a statement that says so.
  void set_open(bool is_open) noexcept;

 private:
  std::uint64_t count_ = 0;
  bool is_open_ = false;
};

}  // namespace piccolo::sim::traffic
