// Version 3 of PostgreSQL's protocol: `SELECT n FROM t WHERE k = $1 [$1 = 'a']`, and replies such
// as `row ('7'); SELECT 1`. The frames of one write are one message, up to the end of an exchange.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <utility>

#include "trace/traffic/decoder.hpp"
#include "trace/traffic/secrets.hpp"
#include "trace/traffic/sql.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::sim::traffic {
namespace {

constexpr std::int64_t cancel_code = 80'877'102;
constexpr std::int64_t ssl_code = 80'877'103;
constexpr std::int64_t gss_code = 80'877'104;

// Past the end, numbers are 0 and strings are empty.
class Fields {
 public:
  explicit Fields(std::string_view bytes) noexcept : rest_(bytes) {}

  bool at_end() const noexcept { return rest_.empty(); }
  std::string_view bytes(std::size_t count) noexcept {
    const std::string_view taken = rest_.substr(0, count);
    rest_.remove_prefix(taken.size());
    return taken;
  }
  // Signed, in network order.
  std::int64_t number(std::size_t size) noexcept {
    const std::string_view digits = bytes(size);
    const bool is_negative = !digits.empty() && static_cast<unsigned char>(digits.front()) >= 0x80;
    std::uint64_t value = is_negative ? UINT64_MAX : 0;
    for (const char c : digits) value = value << 8U | static_cast<unsigned char>(c);
    return static_cast<std::int64_t>(value);
  }
  std::size_t count() noexcept { return static_cast<std::uint16_t>(number(2)); }
  std::string_view string() noexcept {
    const std::string_view text = bytes(rest_.find('\0'));
    bytes(1);
    return text;
  }
  // Nothing for NULL.
  std::optional<std::string_view> value() noexcept {
    const std::int64_t size = number(4);
    if (size < 0) return std::nullopt;
    return bytes(static_cast<std::size_t>(size));
  }

 private:
  std::string_view rest_;
};

std::string hex_of(std::string_view bytes) {
  std::string hex;
  for (const char c : bytes) hex += fmt::format("{:02x}", static_cast<unsigned char>(c));
  return hex;
}

// The type is often not on the wire, so the size stands for it: an integer, a UUID, or jsonb.
std::optional<std::string> binary_value_text(std::string_view bytes) {
  constexpr std::int64_t integer_max = std::int64_t{1} << 48U;  // below times and floats
  const std::size_t size = bytes.size();
  if (size > 1 && bytes.front() == '\1' && bytes.find_first_of("{[\"") == 1 &&
      is_text(bytes.substr(1)))
    return fmt::format("'{}'", bytes.substr(1));
  if (size == 16) {
    std::string uuid = hex_of(bytes);
    for (const std::size_t at : {20U, 16U, 12U, 8U}) uuid.insert(at, "-");
    return uuid;
  }
  if (size != 1 && size != 2 && size != 4 && size != 8) return std::nullopt;
  const std::int64_t number = Fields(bytes).number(size);
  return number > -integer_max && number < integer_max ? std::to_string(number)
                                                       : "\\x" + hex_of(bytes);
}

// The frames that become one message.
struct FrameGroup {
  Message message;
  std::string names;          // of frames that say little; only shown if there are no others
  std::size_t last_part = 0;  // where it begins in the text
  std::optional<std::string> prepared;  // the statement, if the last part is its Parse

  void add(std::string_view text) {
    if (!message.text.empty()) message.text += "; ";
    last_part = message.text.size();
    message.text += text;
    prepared.reset();
  }
  void add_name(std::string_view name) { names.append(names.empty() ? "" : "; ").append(name); }
  void add_content(std::string_view bytes) { message.content.append(bytes).append("\n"); }

  // A parameter or a column.
  std::string value_text(std::optional<std::string_view> bytes, bool is_secret) {
    if (!bytes) return "NULL";
    const bool is_plain = is_text(*bytes);
    const auto decoded = is_plain ? std::nullopt : binary_value_text(*bytes);
    add_content(decoded ? *decoded : *bytes);
    // An integer can look like text, or be too large to be shown as one.
    if (bytes->size() == 4 || bytes->size() == 8) {
      if (const std::string number = std::to_string(Fields(*bytes).number(bytes->size()));
          number != decoded)
        add_content(number);
    }
    message.is_binary |= !is_plain && !decoded;
    if (is_secret) return std::string(mask);
    if (is_plain) return "'" + on_one_line(masked(*bytes)) + "'";
    return decoded ? masked(*decoded) : size_text(bytes->size());
  }
};

// Empty for a type that this side does not send.
std::string_view frame_name(Role from, char type) {
  using Names = std::initializer_list<std::string_view>;
  const Names of_client{"BBind",     "CClose",    "DDescribe", "EExecute", "FFunctionCall",
                        "HFlush",    "PParse",    "QQuery",    "SSync",    "XTerminate",
                        "cCopyDone", "dCopyData", "fCopyFail", "pPassword"};
  const Names of_server{"1ParseComplete",
                        "2BindComplete",
                        "3CloseComplete",
                        "ANotification",
                        "CCommandComplete",
                        "DDataRow",
                        "EError",
                        "GCopyInResponse",
                        "HCopyOutResponse",
                        "IEmptyQueryResponse",
                        "KBackendKeyData",
                        "NNotice",
                        "RAuthentication",
                        "SParameterStatus",
                        "TRowDescription",
                        "VFunctionCallResponse",
                        "WCopyBothResponse",
                        "ZReadyForQuery",
                        "cCopyDone",
                        "dCopyData",
                        "nNoData",
                        "sPortalSuspended",
                        "tParameterDescription",
                        "vNegotiateProtocolVersion"};
  for (const std::string_view name : from == Role::client ? of_client : of_server) {
    if (name.front() == type) return name.substr(1);
  }
  return {};
}

class PostgresDecoder final : public Decoder {
 public:
  void decode(const Write& write, std::vector<Message>& messages) override {
    Side& side = sides_[write.side()];
    std::string_view rest = side.unparsed.append(write.bytes);
    std::uint64_t begin = write.end() - rest.size();
    const auto flush = [&](bool ends_exchange) {
      const std::uint64_t end = write.end() - rest.size();
      if (end > begin) {
        Message& message =
            messages.emplace_back(finish(write.from, std::exchange(begin, end), end));
        message.is_complete =
            write.from == Role::client || ends_exchange || message.is_error || !is_reply_due();
      }
      if (ends_exchange) ++side.exchange;
    };
    while (!rest.empty() && !side.is_opaque) {
      const Taken taken = take_frame(write.from, rest);
      if (taken == Taken::nothing) break;
      if (taken == Taken::last_of_exchange) flush(true);
    }
    flush(false);
    if (side.is_opaque && !rest.empty()) binary_->decode({write.from, begin, rest}, messages);
    side.unparsed.erase(0, side.unparsed.size() - (side.is_opaque ? 0 : rest.size()));
  }

 private:
  enum class Taken : std::uint8_t { nothing, frame, last_of_exchange };
  struct Side {
    std::string unparsed;
    std::uint64_t exchange = 1;
    bool is_opaque = false;  // encrypted, or not understood
  };

  struct Statement {
    std::string text;
    std::uint64_t exchange = 0;   // the last one that used it
    bool returns_secret = false;  // clients need not ask for its columns again
  };

  bool is_reply_due() const noexcept { return last_statement_ >= sides_[1].exchange; }

  Taken take_frame(Role from, std::string_view& rest) {
    if (from == Role::server && std::exchange(asks_encryption_, false) && rest.front() != 'E') {
      const bool agrees = rest.front() != 'N';
      group_.add(agrees ? "encryption accepted" : "encryption refused");
      sides_[0].is_opaque = sides_[1].is_opaque = agrees;
      rest.remove_prefix(1);
      return Taken::last_of_exchange;
    }
    const std::size_t type_bytes = from == Role::client && !has_started_ ? 0 : 1;
    if (rest.size() < type_bytes + 4) return Taken::nothing;
    const char type = rest.front();
    const auto length = static_cast<std::size_t>(Fields(rest.substr(type_bytes)).number(4));
    if (length < 4 || length > message_bytes_max ||
        (type_bytes > 0 && frame_name(from, type).empty())) {
      sides_[static_cast<std::size_t>(from)].is_opaque = true;
      return Taken::nothing;
    }
    if (rest.size() < type_bytes + length) return Taken::nothing;
    const Fields fields(rest.substr(type_bytes + 4, length - 4));
    rest.remove_prefix(type_bytes + length);
    if (type_bytes == 0) {
      startup(fields);
      return Taken::last_of_exchange;
    }
    if (from == Role::client) {
      client_frame(type, fields);
    } else {
      server_frame(type, fields);
    }
    const bool is_last =
        from == Role::server ? type == 'Z' : type == 'Q' || type == 'S' || type == 'F';
    return is_last ? Taken::last_of_exchange : Taken::frame;
  }

  Message finish(Role from, std::uint64_t begin, std::uint64_t end) {
    FrameGroup group = std::exchange(group_, {});
    Message& message = group.message;
    message.begin = begin;
    message.end = end;
    if (message.text.empty()) message.text = std::move(group.names);
    message.exchange = sides_[static_cast<std::size_t>(from)].exchange;
    return std::move(message);
  }

  void startup(Fields fields) {
    const std::int64_t code = fields.number(4);
    asks_encryption_ = code == ssl_code || code == gss_code;
    if (asks_encryption_) return group_.add(code == ssl_code ? "SSLRequest" : "GSSENCRequest");
    has_started_ = true;
    if (code == cancel_code) return group_.add("CancelRequest");
    std::string text = "startup";
    for (std::string_view name = fields.string(); !name.empty(); name = fields.string())
      text += fmt::format(" {}={}", name, fields.string());
    group_.add_content(text);
    group_.add(masked(text));
  }

  void client_frame(char type, Fields fields) {
    if (type == 'Q' || type == 'B') begin_statement(type);
    if (type == 'Q') return run(fields.string(), {});
    if (type == 'B') return bind(fields);
    if (type == 'd') return copy_data(fields);
    if (type == 'p') return group_.add(fmt::format("password {}", mask));
    if (type != 'P') return group_.add_name(frame_name(Role::client, type));
    constexpr std::size_t statements_max = 10'000;
    if (statements_.size() >= statements_max) statements_.clear();
    const std::string name(fields.string());
    const std::string_view statement = fields.string();
    statements_[name] = {std::string(statement), sides_[0].exchange};
    group_.add_content(statement);
    group_.add("prepare " + on_one_line(masked_sql(statement, SqlDialect::postgres)));
    group_.prepared = name;
  }

  void begin_statement(char type) {
    if (!is_reply_due()) {
      secrets_ = {};
      returns_secret_ = false;
    }
    last_statement_ = sides_[0].exchange;
    is_extended_ = type == 'B';
  }

  void bind(Fields fields) {
    fields.string();  // the portal
    const std::string name(fields.string());
    const auto found = statements_.find(name);
    const bool is_known = found != statements_.end();
    const std::string statement = is_known ? found->second.text : "EXECUTE " + name;
    bool is_secret = !is_known || has_secret_name(statement);
    if (is_known) found->second.exchange = last_statement_;
    returns_secret_ |= !is_known || found->second.returns_secret;
    fields.bytes(2 * fields.count());  // the formats
    std::string values;
    for (std::size_t index = 0, count = fields.count(); index < count && !fields.at_end();
         ++index) {
      const auto value = fields.value();
      values += fmt::format("{}${} = {}", index == 0 ? " [" : ", ", index + 1,
                            group_.value_text(value, is_secret));
      if (value && is_secret_key(*value)) {
        is_secret = true;
        secrets_.hide_all();
      }
    }
    if (group_.prepared == name)
      group_.message.text.resize(group_.last_part - std::min<std::size_t>(group_.last_part, 2));
    run(statement, values.empty() ? values : values + "]");
  }

  void run(std::string_view statement, std::string_view values) {
    const std::string line = on_one_line(masked_sql(statement, SqlDialect::postgres));
    group_.add_content(statement);
    group_.add((line.empty() ? "(empty query)" : line) + std::string(values));
    secrets_.add(statement, SqlDialect::postgres);
    group_.message.needs_reply = true;
    transactions_.add(line, group_.message);
  }

  void server_frame(char type, Fields fields) {
    if (type == 'D') return row(fields);
    if (type == 'E' || type == 'N') return error(type, fields);
    if (type == 'd') return copy_data(fields);
    if (type == 'C') return group_.add(fields.string());
    if (type == 'R')
      return group_.add(fields.number(4) == 0 ? "authenticated"
                                              : fmt::format("authentication {}", mask));
    if (type == 'A') {
      fields.number(4);  // the process
      const std::string_view channel = fields.string();
      group_.add_content(channel);
      return group_.add(
          fmt::format("NOTIFY {}, {}", channel, group_.value_text(fields.string(), false)));
    }
    if (type == 'Z') secret_columns_.reset();
    if (type == 'T') describe(fields);
    // The server ignores a Sync that precedes the data of a COPY.
    if (type == 'G' && is_extended_) sides_[0].exchange = sides_[1].exchange;
    group_.add_name(frame_name(Role::server, type));
  }

  void describe(Fields fields) {
    constexpr std::size_t bytes_after_name = 18;
    std::vector<std::string> names;
    for (std::size_t count = fields.count(); count > 0 && !fields.at_end(); --count) {
      names.emplace_back(fields.string());
      fields.bytes(bytes_after_name);
    }
    secret_columns_ = secrets_.of_columns(names);
    if (std::ranges::none_of(names, is_secret_name)) return;
    for (auto& [name, statement] : statements_)
      statement.returns_secret |= statement.exchange >= sides_[1].exchange;
  }

  void row(Fields fields) {
    std::string values;
    bool follows_key = false;
    for (std::size_t index = 0, count = fields.count(); index < count && !fields.at_end();
         ++index) {
      const bool is_described = secret_columns_ && index < secret_columns_->size();
      const bool is_secret =
          is_described ? (*secret_columns_)[index] : secrets_.any() || returns_secret_;
      const auto value = fields.value();
      if (index > 0) values += ", ";
      values += group_.value_text(value, is_secret || follows_key);
      follows_key |= value && is_secret_key(*value);
    }
    group_.add("row (" + values + ")");
  }

  void error(char type, Fields fields) {
    std::map<char, std::string_view> parts;
    for (std::string_view field = fields.string(); !field.empty(); field = fields.string())
      parts[field.front()] = field.substr(1);
    std::string text = fmt::format("{} {}: {}", parts['S'], parts['C'], parts['M']);
    group_.add_content(text);
    group_.add_content(parts['D']);
    // Messages quote parts of the statement, and details have whole rows.
    if (secrets_.any() && text.contains('"')) text.replace(text.find('"'), std::string::npos, mask);
    if (!secrets_.any() && !parts['D'].empty()) text += fmt::format(" ({})", parts['D']);
    group_.add(on_one_line(masked(text)));
    group_.message.is_error |= type == 'E';
    group_.message.is_client_error |= type == 'E' && answers_statement(parts['C']);
  }

  void copy_data(Fields fields) {
    group_.add("CopyData " + group_.value_text(fields.bytes(message_bytes_max), secrets_.any()));
  }

  std::array<Side, 2> sides_;
  std::unique_ptr<Decoder> binary_ = make_binary_decoder();
  FrameGroup group_;  // empty between writes
  bool has_started_ = false;
  bool asks_encryption_ = false;
  std::uint64_t last_statement_ = 0;  // its exchange
  bool is_extended_ = false;          // it came in a Bind
  // Of the last statement, and of those that had no reply when it was sent.
  SqlSecrets secrets_;
  bool returns_secret_ = false;
  std::optional<std::vector<bool>> secret_columns_;  // if the rows of this exchange were described
  std::map<std::string, Statement> statements_;      // by name
  SqlTransactions transactions_;
};

}  // namespace

// A length below 65,536, then a version or the code of a request.
Match begins_postgres(std::string_view bytes) {
  for (std::size_t at = 0; at < std::min<std::size_t>(bytes.size(), 2); ++at) {
    if (bytes[at] != '\0') return Match::no;
  }
  if (bytes.size() > 4 && bytes[4] != '\0' && bytes[4] != '\4') return Match::no;
  if (bytes.size() < 8) return Match::needs_more;
  Fields fields(bytes);
  const std::int64_t length = fields.number(4);
  const std::int64_t code = fields.number(4);
  const bool is_request = code == ssl_code || code == gss_code ? length == 8 : code == cancel_code;
  return is_request || (code / 256 == 0x300 && length > 8) ? Match::yes : Match::no;
}

std::unique_ptr<Decoder> make_postgres_decoder() { return std::make_unique<PostgresDecoder>(); }

}  // namespace piccolo::sim::traffic
