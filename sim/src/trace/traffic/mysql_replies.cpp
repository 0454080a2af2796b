#include "trace/traffic/mysql_replies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "trace/traffic/secrets.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::sim::traffic {
namespace {

std::string rows_text(std::uint64_t count) {
  return fmt::format("{} row{}", count, count == 1 ? "" : "s");
}

}  // namespace

void add_mysql_text(Message& message, std::string_view text) {
  message.text.append(message.text.empty() ? "" : "; ").append(text);
}

void add_mysql_error(Message& message, MysqlFields fields, bool is_secret) {
  std::string text = fmt::format("ERROR {}", fields.number(2));
  const std::string_view state = fields.skip('#') ? fields.bytes(5) : "";
  if (!state.empty()) text += fmt::format(" ({})", state);
  text.append(": ").append(fields.rest());
  message.content.append(fields.rest()).append("\n");
  // Messages quote parts of the statement.
  if (const std::size_t quote = text.find_first_of("'\""); is_secret && quote != std::string::npos)
    text.replace(quote, std::string::npos, mask);
  add_mysql_text(message, on_one_line(masked(text)));
  message.is_error = true;
  message.is_client_error = answers_statement(state);
}

MysqlReply::MysqlReply(Form form, std::uint64_t exchange, std::shared_ptr<MysqlStatement> statement,
                       SqlSecrets secrets)
    : form_(form),
      exchange_(exchange),
      statement_(std::move(statement)),
      secrets_(std::move(secrets)) {}

void MysqlReply::add(std::string_view packet, MysqlCapabilities capabilities, Message& message) {
  constexpr std::size_t packet_max = 0xff'ffff;
  capabilities_ = capabilities;
  asks_for_file_ = false;
  MysqlFields fields(packet);
  if (packet.starts_with("\xff\xff\xff")) return;  // MariaDB reports its progress
  if (fields.skip('\xff')) {
    phase_ = Phase::done;
    return add_mysql_error(message, fields, is_secret());
  }
  if (phase_ == Phase::first && form_ == Form::fetched) begin_rows();
  if (phase_ == Phase::first) return add_first(fields, message);
  if (phase_ == Phase::definitions) return add_definition(fields);
  if (phase_ == Phase::columns) {
    add_column(fields);
    if (columns_left_ == 0) begin_rows();
    return;
  }
  // A row that begins with this byte has a value of 16 MiB.
  if (packet.size() < packet_max && fields.skip('\xfe')) return add_end(fields, message);
  add_row(fields, message);
}

void MysqlReply::add_first(MysqlFields fields, Message& message) {
  if (form_ == Form::login) {
    const bool is_accepted = fields.skip('\0');
    if (is_accepted) add_ok(fields, message);
    message.text = is_accepted ? "authenticated" : fmt::format("authentication {}", mask);
    return;
  }
  if (form_ == Form::prepared) return add_prepared(fields, message);
  if (fields.skip('\0')) return add_ok(fields, message);
  if (form_ == Form::one_packet || form_ == Form::field_list) {
    if (form_ == Form::field_list && !fields.skip('\xfe')) return;
    phase_ = Phase::done;
    return add_mysql_text(message, "OK");
  }
  if (fields.skip('\xfb')) {
    asks_for_file_ = true;
    return add_mysql_text(message, "send file " + masked(fields.rest()));
  }
  columns_left_ = fields.length();
  rows_ = 0;
  if (fields.skip('\0') || columns_left_ == 0) return begin_rows();  // with the earlier columns
  statement_->columns.clear();
  phase_ = Phase::columns;
}

void MysqlReply::add_ok(MysqlFields fields, Message& message) {
  std::string text = "OK";
  if (const std::uint64_t affected = fields.length(); affected > 0)
    text += ", " + rows_text(affected) + " affected";
  if (const std::uint64_t id = fields.length(); id > 0) {
    text += fmt::format(", id {}", id);
    message.content += fmt::format("{}\n", id);
  }
  add_mysql_text(message, text);
  end_result(fields.number(2));
}

void MysqlReply::add_prepared(MysqlFields fields, Message& message) {
  fields.bytes(1);
  statement_id_ = static_cast<std::uint32_t>(fields.number(4));
  columns_left_ = fields.number(2);
  statement_->parameters = fields.number(2);
  fields.bytes(3);  // a filler and the warnings
  add_mysql_text(message, "prepared");
  others_before_ = statement_->parameters;
  if (fields.skip('\0')) others_before_ = columns_left_ = 0;  // MySQL can leave out the definitions
  if (has_eof() && others_before_ > 0) ++others_before_;
  others_after_ = has_eof() && columns_left_ > 0 ? 1 : 0;
  phase_ = others_before_ + columns_left_ == 0 ? Phase::done : Phase::definitions;
}

void MysqlReply::add_definition(MysqlFields fields) {
  if (others_before_ > 0) {
    --others_before_;
  } else if (columns_left_ > 0) {
    add_column(fields);
  } else {
    --others_after_;
  }
  if (others_before_ + columns_left_ + others_after_ == 0) phase_ = Phase::done;
}

void MysqlReply::add_column(MysqlFields fields) {
  constexpr std::size_t columns_max = 65'535;
  constexpr std::uint64_t unsigned_flag = 0x20;
  --columns_left_;
  if (statement_->columns.size() == columns_max) return;
  MysqlColumn& column = statement_->columns.emplace_back();
  // The catalog, the database, and the alias and the name of the table.
  for (int skipped = 0; skipped < 4; ++skipped) fields.counted();
  const std::string_view alias = fields.counted();
  for (const std::string_view name : {alias, fields.counted()}) {
    if (is_secret_name(name)) column.secret_name = name;
  }
  if (capabilities_.has(MysqlCapability::extended_metadata)) fields.counted();
  fields.bytes(7);  // the size of the rest, the character set and the width
  column.type.code = static_cast<std::uint8_t>(fields.number(1));
  column.type.is_unsigned = (fields.number(2) & unsigned_flag) != 0;
}

void MysqlReply::begin_rows() {
  std::vector<std::string> names;
  names.reserve(statement_->columns.size());
  for (const MysqlColumn& column : statement_->columns) names.push_back(column.secret_name);
  secret_columns_ = secrets_.of_columns(names);
  phase_ = has_eof() && form_ != Form::fetched ? Phase::end_of_columns : Phase::rows;
}

void MysqlReply::add_row(MysqlFields fields, Message& message) {
  phase_ = Phase::rows;
  ++rows_;
  const std::vector<MysqlColumn>& columns = statement_->columns;
  MysqlValues values(message);
  if (form_ == Form::text_results) {
    for (std::size_t index = 0; !fields.at_end(); ++index) {
      if (fields.skip('\xfb')) {
        values.add_word("NULL");
      } else {
        values.add_string(fields.counted(),
                          index < secret_columns_.size() ? secret_columns_[index] : is_secret());
      }
    }
  } else if (columns.empty()) {  // they are not known
    message.content.append(fields.rest()).append("\n");
    message.is_binary = true;
    values.add_word(size_text(fields.rest().size()));
  } else {
    constexpr std::size_t first_bit = 2;
    fields.bytes(1);
    const std::string_view nulls = fields.bytes((first_bit + columns.size() + 7) / 8);
    for (std::size_t index = 0; index < secret_columns_.size(); ++index) {
      if (has_mysql_bit(nulls, first_bit + index)) {
        values.add_word("NULL");
      } else if (fields.at_end()) {
        break;
      } else {
        values.add_binary(fields, columns[index].type, secret_columns_[index]);
      }
    }
  }
  add_mysql_text(message, "row (" + values.text() + ")");
}

void MysqlReply::add_end(MysqlFields fields, Message& message) {
  constexpr std::uint64_t cursor_exists = 0x40;
  if (has_eof()) {
    fields.number(2);  // the warnings
  } else {
    fields.length();  // as in an OK
    fields.length();
  }
  const std::uint64_t status = fields.number(2);
  const bool opens_cursor = form_ == Form::cursor && rows_ == 0 && (status & cursor_exists) != 0;
  if (std::exchange(phase_, Phase::rows) == Phase::end_of_columns && !opens_cursor) return;
  add_mysql_text(message, opens_cursor ? "cursor opened" : rows_text(rows_));
  end_result(status);
}

void MysqlReply::end_result(std::uint64_t status) noexcept {
  constexpr std::uint64_t more_results = 0x8;
  status_ = status;
  const bool may_go_on =
      form_ == Form::text_results || form_ == Form::binary_results || form_ == Form::cursor;
  phase_ = may_go_on && (status & more_results) != 0 ? Phase::first : Phase::done;
}

}  // namespace piccolo::sim::traffic
