// The protocol of MySQL and MariaDB: `SELECT n FROM t WHERE k = ? ['a']`, and replies such as
// `row (7); 1 row`. Each command is a message, and so are the packets of a reply in one write.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <deque>
#include <map>
#include <utility>

#include "trace/traffic/decoder.hpp"
#include "trace/traffic/mysql_fields.hpp"
#include "trace/traffic/mysql_replies.hpp"
#include "trace/traffic/secrets.hpp"
#include "trace/traffic/sql.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::sim::traffic {
namespace {

enum class MysqlCommand : std::uint8_t {
  quit = 0x01,
  use = 0x02,
  query = 0x03,
  field_list = 0x04,
  ping = 0x0e,
  change_user = 0x11,
  binlog_dump = 0x12,
  prepare = 0x16,
  execute = 0x17,
  long_data = 0x18,
  close = 0x19,
  reset = 0x1a,
  fetch = 0x1c,
  binlog_dump_gtid = 0x1e,
  reset_connection = 0x1f,
  bulk_execute = 0xfa
};

// The number of `?` outside of quotes and comments.
std::size_t count_placeholders(std::string_view sql) {
  std::size_t count = 0;
  for (std::size_t at = 0; at < sql.size(); ++at) {
    const std::string_view rest = sql.substr(at);
    if (rest.starts_with("/*")) {
      at = std::min(sql.find("*/", at + 2), sql.size()) + 1;
    } else if (rest.starts_with("-- ") || rest.starts_with('#')) {
      at = std::min(sql.find('\n', at), sql.size());
    } else if (std::string_view("'\"`").contains(rest.front())) {
      for (++at; at < sql.size() && sql[at] != rest.front(); ++at) {
        if (sql[at] == '\\') ++at;
      }
    } else if (rest.front() == '?') {
      ++count;
    }
  }
  return count;
}

class MysqlDecoder final : public Decoder {
 public:
  void decode(const Write& write, std::vector<Message>& messages) override {
    constexpr std::size_t head_bytes = 4;
    constexpr std::size_t packet_max = 0xff'ffff;
    Side& side = sides_[write.side()];
    std::string_view rest = side.unparsed.append(write.bytes);
    std::uint64_t begin = write.end() - rest.size();
    const auto flush = [&] {
      Message message = std::exchange(message_, {});
      message.end = write.end() - rest.size();
      message.begin = std::exchange(begin, message.end);
      if (message.begin < message.end) messages.push_back(std::move(message));
    };
    while (phase_ != Phase::opaque && rest.size() >= head_bytes) {
      const std::size_t size = little_endian_number(rest.substr(0, 3));
      if (rest.size() < head_bytes + size) break;
      const std::string_view packet = rest.substr(head_bytes, size);
      const bool is_first = rest[3] == '\0';
      rest.remove_prefix(head_bytes + size);
      // Of a command or a row in several packets, only the first is decoded.
      if (std::exchange(side.is_continued, size == packet_max)) {
        add_undecoded(packet);
      } else if (write.from == Role::client) {
        client_packet(packet, is_first);
      } else {
        server_packet(packet);
      }
      if (write.from == Role::client || message_.is_complete || message_.exchange == 0) flush();
    }
    flush();
    if (phase_ == Phase::opaque && !rest.empty())
      binary_->decode({write.from, begin, rest}, messages);
    side.unparsed.erase(0, side.unparsed.size() - (phase_ == Phase::opaque ? 0 : rest.size()));
  }

 private:
  using Form = MysqlReply::Form;
  using Statement = std::shared_ptr<MysqlStatement>;
  // A connection is `opaque` once it is encrypted, compressed, or not understood.
  enum class Phase : std::uint8_t { greeting, login, commands, file, opaque };
  struct Side {
    std::string unparsed;
    bool is_continued = false;
  };

  static constexpr std::size_t statements_max = 16'384;  // prepared, or without a reply

  bool has(MysqlCapability capability) const noexcept { return capabilities_.has(capability); }

  void add_undecoded(std::string_view bytes) {
    message_.content += bytes;
    message_.is_binary = true;
  }

  void server_packet(std::string_view packet) {
    MysqlFields fields(packet);
    if (!awaited_.empty()) return reply_packet(packet);
    if (fields.skip('\xff')) return add_mysql_error(message_, fields, false);
    if (phase_ != Phase::greeting) return add_undecoded(packet);
    fields.bytes(1);  // the version of the protocol
    message_.text = "MySQL " + masked(fields.terminated());
    fields.bytes(13);  // the connection, and a part of the challenge
    capabilities_.bits = fields.number(2);
    fields.bytes(3);  // the character set and the status
    capabilities_.bits |= fields.number(2) << 16U;
    fields.bytes(7);
    if (!has(MysqlCapability::is_not_mariadb)) capabilities_.bits |= fields.number(4) << 32U;
    phase_ = Phase::login;
  }

  void reply_packet(std::string_view packet) {
    constexpr std::uint64_t in_transaction = 0x1;
    constexpr std::uint64_t autocommit = 0x2;
    MysqlReply& reply = awaited_.front();
    reply.add(packet, capabilities_, message_);
    if (reply.asks_for_file()) phase_ = Phase::file;
    // A challenge and the request for a file are whole, but they are not the reply.
    const bool is_interim =
        !reply.is_done() && (reply.form() == Form::login || reply.asks_for_file());
    message_.exchange = is_interim ? 0 : reply.exchange();
    message_.is_complete = reply.is_done() || is_interim;
    if (!reply.is_done()) return;
    if (const auto id = reply.statement_id()) {
      if (prepared_.size() >= statements_max) prepared_.erase(prepared_.begin());
      prepared_[*id] = reply.statement();
    }
    if (const auto status = reply.status()) {
      commits_itself_ = (*status & autocommit) != 0;
      if (awaited_.size() == 1) transactions_.set_open((*status & in_transaction) != 0);
    }
    if (reply.form() == Form::login && !message_.is_error &&
        (has(MysqlCapability::zlib) || has(MysqlCapability::zstd))) {
      message_.text += "; the rest is compressed";
      phase_ = Phase::opaque;
    }
    awaited_.pop_front();
  }

  void client_packet(std::string_view packet, bool is_first) {
    if (phase_ == Phase::login) return login(MysqlFields(packet));
    if (phase_ == Phase::file) {
      if (packet.empty()) phase_ = Phase::commands;
      message_.text = packet.empty() ? "end of file" : "file " + size_text(packet.size());
      message_.exchange = awaited_.empty() ? 0 : awaited_.front().exchange();
      return add_undecoded(packet);
    }
    if (phase_ == Phase::commands && is_first && !packet.empty() &&
        awaited_.size() < statements_max)
      return command(static_cast<MysqlCommand>(packet.front()), MysqlFields(packet.substr(1)));
    if (!is_first && !awaited_.empty() && awaited_.front().form() == Form::login) {
      message_.text = fmt::format("authentication {}", mask);
      return;
    }
    phase_ = Phase::opaque;
    add_undecoded(packet);
  }

  void login(MysqlFields fields) {
    std::uint64_t wanted = fields.number(4);
    fields.bytes(24);  // the size of packets, the character set and a filler
    wanted |= fields.number(4) << 32U;
    capabilities_.bits &= wanted;
    if (!has(MysqlCapability::protocol_41) || (has(MysqlCapability::tls) && fields.at_end())) {
      if (has(MysqlCapability::protocol_41)) message_.text = "SSLRequest";
      phase_ = Phase::opaque;
      return;
    }
    std::string text = fmt::format("login user={}", fields.terminated());
    if (has(MysqlCapability::long_password)) {
      fields.counted();
    } else if (has(MysqlCapability::counted_password)) {
      fields.bytes(fields.number(1));
    } else {
      fields.terminated();
    }
    const std::string_view database = has(MysqlCapability::database) ? fields.terminated() : "";
    if (!database.empty()) text += fmt::format(" database={}", database);
    phase_ = Phase::commands;
    request(Form::login, text);
  }

  void command(MysqlCommand code, MysqlFields fields) {
    switch (code) {
      case MysqlCommand::query:
        return query(fields);
      case MysqlCommand::prepare:
        return prepare(fields.rest());
      case MysqlCommand::execute:
        return execute(fields);
      case MysqlCommand::bulk_execute:
        return execute_bulk(fields);
      case MysqlCommand::long_data:
        return keep_long_data(fields);
      case MysqlCommand::fetch:
        return fetch(fields);
      case MysqlCommand::close:
        drop_long_data(*take_statement(fields, true));
        message_.text = "close statement";
        return;
      case MysqlCommand::reset:
        drop_long_data(*take_statement(fields));
        return request(Form::one_packet, "reset statement");
      case MysqlCommand::quit:
        message_.text = "quit";
        return;
      case MysqlCommand::use:
        return request(Form::one_packet, fmt::format("USE {}", fields.rest()));
      case MysqlCommand::field_list:
        return request(Form::field_list, fmt::format("list fields of {}", fields.terminated()));
      case MysqlCommand::ping:
        return request(Form::one_packet, "ping");
      case MysqlCommand::change_user:
        return request(Form::login, fmt::format("login user={}", fields.terminated()));
      case MysqlCommand::reset_connection:
        return request(Form::one_packet, "reset connection");
      case MysqlCommand::binlog_dump:
      case MysqlCommand::binlog_dump_gtid:
        message_.text = "binlog dump";
        phase_ = Phase::opaque;
        return;
    }
    request(Form::one_packet, fmt::format("command {}", static_cast<unsigned>(code)));
  }

  void await(Form form, Statement statement, SqlSecrets secrets) {
    message_.exchange = ++exchanges_;
    message_.needs_reply = true;
    awaited_.emplace_back(form, exchanges_, std::move(statement), std::move(secrets));
  }

  // One without a statement.
  void request(Form form, const std::string& text) {
    message_.text = masked(text);
    message_.content = text;
    await(form, std::make_shared<MysqlStatement>(), {});
  }

  // Sets the text of the message, and keeps the start of the statement.
  Statement statement_of(std::string_view sql) {
    constexpr std::size_t kept_max = 4096;
    message_.content.append(sql).append("\n");
    message_.is_binary |= !is_text(sql);
    message_.text = on_one_line(masked_sql(sql, SqlDialect::mysql));
    if (message_.text.empty()) message_.text = "(empty query)";
    auto statement = std::make_shared<MysqlStatement>();
    statement->text = sql.substr(0, kept_max);
    statement->line = message_.text.substr(0, character_start(message_.text, kept_max));
    statement->secrets.add(sql, SqlDialect::mysql);
    return statement;
  }

  void run(Form form, const Statement& statement, std::string_view line, bool has_secret_key) {
    if (!commits_itself_) transactions_.set_open(true);
    transactions_.add(line, message_);
    SqlSecrets secrets = statement->secrets;
    if (has_secret_key) secrets.hide_all();
    await(form, statement, std::move(secrets));
  }

  void query(MysqlFields fields) {
    if (has(MysqlCapability::query_attributes)) {
      const std::uint64_t count = fields.length();
      fields.length();  // the number of sets, which is 1
      MysqlStatement attributes;
      MysqlValues values(message_);
      take_parameters(fields, count, attributes, values);
    }
    const Statement statement = statement_of(fields.rest());
    run(Form::text_results, statement, message_.text, false);
  }

  void prepare(std::string_view sql) {
    last_prepared_ = statement_of(sql);
    // MariaDB's clients execute it before the server has told the number.
    last_prepared_->parameters = count_placeholders(sql);
    message_.text.insert(0, "prepare ");
    await(Form::prepared, last_prepared_, last_prepared_->secrets);
    last_prepared_->exchange = exchanges_;
  }

  Statement take_statement(MysqlFields& fields, bool closes = false) {
    const auto id = static_cast<std::uint32_t>(fields.number(4));
    if (id == UINT32_MAX && last_prepared_ != nullptr) return last_prepared_;
    if (const auto found = prepared_.find(id); found != prepared_.end())
      return closes ? prepared_.extract(found).mapped() : found->second;
    auto unknown = std::make_shared<MysqlStatement>();
    unknown->line = fmt::format("EXECUTE {}", id);
    unknown->secrets.hide_all();
    return unknown;
  }

  void execute(MysqlFields fields) {
    constexpr std::uint64_t wants_cursor = 0x1;
    constexpr std::uint64_t has_count = 0x8;
    const Statement statement = take_statement(fields);
    const std::uint64_t flags = fields.number(1);
    fields.bytes(4);  // the iterations, always 1
    std::uint64_t count = statement->parameters;
    if (has(MysqlCapability::query_attributes) && (count > 0 || (flags & has_count) != 0))
      count = fields.length();
    message_.content = statement->text + "\n";
    MysqlValues values(message_);
    take_parameters(fields, count, *statement, values);
    drop_long_data(*statement);
    message_.text = statement->line + (values.text().empty() ? "" : " [" + values.text() + "]");
    run((flags & wants_cursor) != 0 ? Form::cursor : Form::binary_results, statement,
        statement->line, values.has_secret_key());
    statement->has_secret_key = values.has_secret_key();
  }

  void take_parameters(MysqlFields& fields, std::uint64_t count, MysqlStatement& statement,
                       MysqlValues& values) {
    if (count == 0 || count > UINT16_MAX) return;
    const std::string_view nulls = fields.bytes((count + 7) / 8);
    if (fields.number(1) != 0) take_types(fields, count, statement);
    for (std::size_t index = 0; index < statement.types.size() && index / 8 < nulls.size();
         ++index) {
      if (const auto sent = long_data_.find({statement.exchange, index});
          sent != long_data_.end()) {
        values.add_string(sent->second, statement.secrets.any());
      } else if (has_mysql_bit(nulls, index)) {
        values.add_word("NULL");
      } else {
        values.add_binary(fields, statement.types[index], statement.secrets.any());
      }
    }
  }

  void take_types(MysqlFields& fields, std::uint64_t count, MysqlStatement& statement) const {
    statement.types.clear();
    while (statement.types.size() < count && !fields.at_end()) {
      statement.types.push_back(fields.parameter_type());
      if (has(MysqlCapability::query_attributes)) fields.counted();  // its name
    }
  }

  // MariaDB's clients send many rows of parameters at once.
  void execute_bulk(MysqlFields fields) {
    constexpr std::uint64_t has_types = 0x80;
    const Statement statement = take_statement(fields);
    if ((fields.number(2) & has_types) != 0) take_types(fields, statement->parameters, *statement);
    message_.content = statement->text + "\n";
    message_.text = statement->line;
    bool has_secret_key = false;
    while (!fields.at_end() && !statement->types.empty()) {
      MysqlValues values(message_);
      for (const MysqlType type : statement->types) {
        if (fields.at_end()) break;
        if (const std::uint64_t indicator = fields.number(1); indicator == 0) {
          values.add_binary(fields, type, statement->secrets.any());
        } else {
          values.add_word(indicator == 1 ? "NULL" : "DEFAULT");
        }
      }
      message_.text += " [" + values.text() + "]";
      has_secret_key |= values.has_secret_key();
    }
    run(Form::binary_results, statement, statement->line, has_secret_key);
  }

  void fetch(MysqlFields fields) {
    const Statement statement = take_statement(fields);
    message_.text = "fetch from " + statement->line;
    run(Form::fetched, statement, "fetch", statement->has_secret_key);
  }

  // A parameter in pieces. It is shown with the statement, so that no secret is cut from its name.
  void keep_long_data(MysqlFields fields) {
    const Statement statement = take_statement(fields);
    const std::size_t index = fields.number(2);
    message_.text = "parameter " + size_text(fields.rest().size());
    if (statement->exchange == 0 || long_data_.size() >= statements_max)
      return add_undecoded(fields.rest());
    std::string& kept = long_data_[{statement->exchange, index}];
    const std::string_view fitting = fields.bytes(message_bytes_max - long_bytes_);
    kept += fitting;
    long_bytes_ += fitting.size();
    if (!fields.at_end()) add_undecoded(fields.rest());
  }

  void drop_long_data(const MysqlStatement& statement) {
    for (auto each = long_data_.lower_bound({statement.exchange, 0});
         each != long_data_.end() && each->first.first == statement.exchange;
         each = long_data_.erase(each))
      long_bytes_ -= each->second.size();
  }

  std::array<Side, 2> sides_;
  std::unique_ptr<Decoder> binary_ = make_binary_decoder();
  Message message_;  // empty between writes
  Phase phase_ = Phase::greeting;
  MysqlCapabilities capabilities_;  // of the server, and from the login on those of both sides
  std::deque<MysqlReply> awaited_;
  std::uint64_t exchanges_ = 0;
  std::map<std::uint32_t, Statement> prepared_;
  Statement last_prepared_;
  // By the `exchange` of the statement, and the parameter.
  std::map<std::pair<std::uint64_t, std::size_t>, std::string> long_data_;
  std::size_t long_bytes_ = 0;
  SqlTransactions transactions_;
  bool commits_itself_ = true;
};

}  // namespace

// A short first packet: version 10 of the protocol and the server's own, or an error.
Match begins_mysql_server(std::string_view bytes) {
  if (bytes.size() > 1 && static_cast<unsigned char>(bytes[1]) > 1) return Match::no;
  if (bytes.size() > 2 && little_endian_number(bytes.substr(2, 2)) != 0) return Match::no;
  if (bytes.size() > 4 && bytes[4] != '\x0a' && bytes[4] != '\xff') return Match::no;
  if (bytes.size() < 7) return Match::needs_more;
  const std::uint64_t error = little_endian_number(bytes.substr(5, 2));
  const bool is_known = bytes[4] == '\x0a' ? is_digit(bytes[5]) : error >= 1000 && error < 5000;
  return is_known ? Match::yes : Match::no;
}

std::unique_ptr<Decoder> make_mysql_decoder() { return std::make_unique<MysqlDecoder>(); }

}  // namespace piccolo::sim::traffic
