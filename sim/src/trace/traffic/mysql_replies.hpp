#pragma once

// The replies to MySQL's commands: `OK, 1 row affected`, `row ('a', 7); 1 row`, `ERROR 1062 ...`.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "trace/traffic/decoder.hpp"
#include "trace/traffic/mysql_fields.hpp"
#include "trace/traffic/sql.hpp"

namespace piccolo::sim::traffic {

struct MysqlColumn {
  MysqlType type;
  std::string secret_name;  // its alias or its name in the table, if one of them is secret
};

// A query or a prepared statement.
struct MysqlStatement {
  std::string text;  // its start
  std::string line;  // that start as it is shown
  SqlSecrets secrets;
  std::size_t parameters = 0;
  std::uint64_t exchange = 0;        // of the command that prepared it
  bool has_secret_key = false;       // among the parameters of its last execution
  std::vector<MysqlType> types;      // of the parameters; a client need not repeat them
  std::vector<MysqlColumn> columns;  // nor a server these
};

// Appends a part to the text of a message.
void add_mysql_text(Message& message, std::string_view text);
// `fields` begin after the first byte of the packet.
void add_mysql_error(Message& message, MysqlFields fields, bool is_secret);

// Reads the packets of one reply.
class MysqlReply {
 public:
  enum class Form : std::uint8_t {
    one_packet,
    login,
    text_results,
    binary_results,
    cursor,  // binary results whose rows may be left for `fetched`
    fetched,
    prepared,
    field_list
  };

  MysqlReply(Form form, std::uint64_t exchange, std::shared_ptr<MysqlStatement> statement,
             SqlSecrets secrets);

  void add(std::string_view packet, MysqlCapabilities capabilities, Message& message);

  Form form() const noexcept { return form_; }
  std::uint64_t exchange() const noexcept { return exchange_; }
  bool is_done() const noexcept { return phase_ == Phase::done; }
  bool asks_for_file() const noexcept { return asks_for_file_; }  // in the last packet
  bool is_secret() const noexcept { return secrets_.any(); }
  const std::shared_ptr<MysqlStatement>& statement() const noexcept { return statement_; }
  std::optional<std::uint32_t> statement_id() const noexcept { return statement_id_; }
  // The flags of the session, if the reply had them.
  std::optional<std::uint64_t> status() const noexcept { return status_; }

 private:
  enum class Phase : std::uint8_t { first, columns, end_of_columns, rows, definitions, done };

  void add_first(MysqlFields fields, Message& message);
  void add_ok(MysqlFields fields, Message& message);
  void add_prepared(MysqlFields fields, Message& message);
  void add_definition(MysqlFields fields);
  void add_column(MysqlFields fields);
  void begin_rows();
  void add_row(MysqlFields fields, Message& message);
  void add_end(MysqlFields fields, Message& message);
  void end_result(std::uint64_t status) noexcept;
  bool has_eof() const noexcept { return !capabilities_.has(MysqlCapability::no_eof); }

  Form form_;
  std::uint64_t exchange_;
  std::shared_ptr<MysqlStatement> statement_;
  SqlSecrets secrets_;
  MysqlCapabilities capabilities_;
  Phase phase_ = Phase::first;
  std::size_t columns_left_ = 0;
  std::size_t others_before_ = 0;  // packets before the columns of a prepared statement
  std::size_t others_after_ = 0;
  std::vector<bool> secret_columns_;
  std::uint64_t rows_ = 0;
  bool asks_for_file_ = false;
  std::optional<std::uint32_t> statement_id_;
  std::optional<std::uint64_t> status_;
};

}  // namespace piccolo::sim::traffic
