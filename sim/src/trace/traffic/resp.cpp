// Redis's protocols RESP2 and RESP3: `SADD numbers 7`, and replies such as `(integer) 1` or `[a,
// b]`. Debian 12's hiredis does not know RESP3.

#include <algorithm>
#include <array>
#include <charconv>
#include <deque>
#include <optional>
#include <utility>

#include "trace/traffic/decoder.hpp"
#include "trace/traffic/secrets.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::sim::traffic {
namespace {

std::optional<std::int64_t> length_in(std::string_view digits) {
  std::int64_t length = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), length);
  if (error != std::errc() || end != digits.data() + digits.size() || length < -1 ||
      length > static_cast<std::int64_t>(message_bytes_max))
    return std::nullopt;
  return length;
}

// Other errors, such as `LOADING`, can mean an outage.
bool blames_command(std::string_view error) {
  constexpr std::array<std::string_view, 8> starts{"ERR unknown ",     "ERR Unknown ", "ERR syntax",
                                                   "ERR wrong number", "WRONGTYPE",    "NOSCRIPT",
                                                   "NOPROTO",          "BUSYGROUP"};
  return std::ranges::any_of(starts,
                             [error](std::string_view each) { return error.starts_with(each); });
}

// One command or reply, built element by element.
class RespValue {
 public:
  enum class Parsed : std::uint8_t { element, needs_more, invalid };

  // `is_secret_reply`: its request named a secret.
  RespValue(bool is_command, bool is_secret_reply) noexcept
      : is_command_(is_command), is_secret_reply_(is_secret_reply) {}

  // Removes one string, number or head of an aggregate from `rest`.
  Parsed parse(std::string_view& rest) {
    constexpr std::size_t line_max = 65'536;
    constexpr std::size_t depth_max = 64;
    const char type = rest.front();
    if (!std::string_view("+-:,(#_$!=*~>%|").contains(type)) return Parsed::invalid;
    const std::size_t end = rest.find("\r\n");
    if (end == std::string_view::npos)
      return rest.size() > line_max ? Parsed::invalid : Parsed::needs_more;
    const std::string_view line = rest.substr(1, end - 1);
    std::size_t used = end + 2;
    if (type_ == 0) type_ = type;
    if (std::string_view("+-:,(#_").contains(type)) {
      add_scalar(type, line);
    } else if (const auto length = length_in(line); !length || open_.size() == depth_max) {
      return Parsed::invalid;
    } else if (*length < 0) {
      add_scalar('_', {});
    } else if (const auto size = static_cast<std::size_t>(*length);
               !std::string_view("$!=").contains(type)) {
      open(type, size);
    } else {
      if (rest.size() < used + size + 2) return Parsed::needs_more;
      if (rest.substr(used + size, 2) != "\r\n") return Parsed::invalid;
      add_scalar(type, rest.substr(used, size));
      used += size + 2;
    }
    rest.remove_prefix(used);
    is_complete_ = open_.empty();
    return message.text.size() + message.content.size() > 2 * message_bytes_max ? Parsed::invalid
                                                                                : Parsed::element;
  }

  bool is_complete() const noexcept { return is_complete_; }
  bool is_reply() const noexcept { return type_ != '>' && type_ != '|'; }
  const std::string& command() const noexcept { return command_; }  // in lower case
  bool names_secret() const noexcept { return names_secret_; }

  Message message;

 private:
  struct Aggregate {
    std::size_t elements = 0;
    std::size_t done = 0;
    char type = '*';

    bool is_map() const noexcept { return type == '%' || type == '|'; }
  };

  bool is_in_command() const noexcept { return is_command_ && open_.size() == 1; }

  void separate() {
    if (open_.empty() || open_.back().done == 0) return;
    const bool is_of_key = open_.back().is_map() && open_.back().done % 2 == 1;
    message.text += is_in_command() ? " " : is_of_key ? ": " : ", ";
  }

  void open(char type, std::size_t size) {
    separate();
    // Attributes precede an element, and do not count as one.
    if (type == '|' && !open_.empty()) ++open_.back().elements;
    Aggregate& opened = open_.emplace_back(size, 0, type);
    if (opened.is_map()) opened.elements *= 2;
    if (!is_in_command()) message.text += opened.is_map() ? '{' : '[';
    close_finished();
  }

  void close_finished() {
    while (!open_.empty() && open_.back().done == open_.back().elements) {
      if (!is_in_command()) message.text += open_.back().is_map() ? '}' : ']';
      open_.pop_back();
      if (!open_.empty()) ++open_.back().done;
    }
  }

  void add_scalar(char type, std::string_view bytes) {
    separate();
    if (!message.content.empty()) message.content += ' ';
    message.content += bytes;
    if (type == '-' || type == '!') {
      message.is_client_error =
          (message.is_client_error || !message.is_error) && blames_command(bytes);
      message.is_error = true;
    }
    // Statuses, errors, counts and nil stay.
    const bool is_data = std::string_view("$=(,").contains(type) ||
                         (type == '+' && bytes != "OK" && bytes != "QUEUED");
    const bool is_hidden = is_secret(bytes) || (is_secret_reply_ && is_data);
    message.text += is_hidden ? std::string(mask) : scalar_text(type, bytes);
    if (!open_.empty()) ++open_.back().done;
    close_finished();
  }

  std::string scalar_text(char type, std::string_view bytes) {
    if (!is_text(bytes)) {
      message.is_binary = true;
      return size_text(bytes.size());
    }
    if (type == '_') return "(nil)";
    if (type == '#') return bytes == "t" ? "(true)" : "(false)";
    std::string text = on_one_line(masked(bytes));
    if (type == '-' || type == '!') return "(error) " + text;
    if (type == ':' && open_.empty()) return "(integer) " + text;
    const bool needs_quotes = text.empty() || (type == '$' && text.contains(' '));
    return needs_quotes ? '"' + text + '"' : text;
  }

  // Must see each string, because it tells by the earlier ones.
  bool is_secret(std::string_view bytes) {
    constexpr std::size_t word_max = 100;
    constexpr std::size_t all = message_bytes_max;
    const std::size_t index = strings_++;
    const std::string word = lower_case(bytes.substr(0, word_max));
    if (index == 0) command_ = word;
    const bool is_hidden = hidden_ > 0;
    if (is_hidden) --hidden_;
    const bool logs_in = command_ == "hello" || command_ == "migrate";
    if (logs_in && (word == "auth" || word == "auth2")) {
      hidden_ = 2;
    } else if (is_secret_key(word)) {
      names_secret_ = true;
      // The command or its key: options can precede the value.
      hidden_ = std::max(hidden_, is_command_ && index <= 1 ? all : 1);
    }
    names_secret_ |= index == 1 && command_.starts_with("eval") && has_secret_name(bytes);
    return is_hidden || (command_ == "acl" && word.find_first_of("><#!") == 0);
  }

  bool is_command_;
  bool is_secret_reply_;
  bool names_secret_ = false;
  bool is_complete_ = false;
  char type_ = 0;
  std::vector<Aggregate> open_;
  std::string command_;
  std::size_t strings_ = 0;
  std::size_t hidden_ = 0;  // so many of the next strings are secret
};

class RespDecoder final : public Decoder {
 public:
  void decode(const Write& write, std::vector<Message>& messages) override {
    Side& side = sides_[write.side()];
    // After the snapshot that a replica gets, the commands go on.
    if (side.is_lost && begins_resp(write.bytes) != Match::yes)
      return binary_->decode(write, messages);
    side.is_lost = false;
    std::string_view rest = side.unparsed.append(write.bytes);
    while (!rest.empty()) {
      if (!side.value) {
        rest.remove_prefix(std::min(rest.find_first_not_of("\r\n"), rest.size()));
        if (rest.empty()) break;
        const bool is_command = write.from == Role::client;
        side.value.emplace(is_command, !is_command && is_next_reply_secret());
        side.value->message.begin = write.end() - rest.size();
      }
      const RespValue::Parsed parsed = side.value->parse(rest);
      if (parsed == RespValue::Parsed::needs_more) break;
      if (parsed == RespValue::Parsed::invalid) {
        binary_->decode({write.from, write.end() - rest.size(), rest}, messages);
        side = {.is_lost = true};
        is_paired_ = false;
        hides_unpaired_ |= std::ranges::count(std::exchange(awaited_, {}), true) > 0;
        return;
      }
      if (!side.value->is_complete()) continue;
      side.value->message.end = write.end() - rest.size();
      messages.push_back(finish(*side.value, write.from));
      side.value.reset();
    }
    side.unparsed.erase(0, side.unparsed.size() - rest.size());
  }

 private:
  struct Side {
    std::string unparsed = {};
    std::optional<RespValue> value = {};
    bool is_lost = false;  // where the next message begins is not known
  };

  bool is_next_reply_secret() const {
    return awaited_.empty() ? hides_unpaired_ : awaited_.front();
  }

  Message finish(RespValue& value, Role from) {
    Message message = std::move(value.message);
    if (from == Role::server) {
      if (value.is_reply() && !awaited_.empty()) {
        awaited_.pop_front();
        message.exchange = requests_ - awaited_.size();
      }
      return message;
    }
    const std::string& command = value.command();
    // From then on, the server sends on its own, or does not reply.
    if (command.ends_with("subscribe") || command == "psync" || command == "sync" ||
        command == "monitor" || lower_case(message.text.substr(0, 12)) == "client reply")
      is_paired_ = false;
    message.exchange = is_paired_ ? ++requests_ : 0;
    message.needs_reply = is_paired_;
    if (command == "multi") transaction_ = ++transactions_;
    message.transaction = transaction_;
    message.ends_transaction = command == "exec" || command == "discard";
    // The reply to EXEC has those of all commands of its transaction.
    const bool is_secret = value.names_secret() || is_transaction_secret_;
    if (is_paired_) awaited_.push_back(is_secret);
    hides_unpaired_ |= is_secret && !is_paired_;
    if (message.ends_transaction) transaction_ = 0;
    is_transaction_secret_ = is_secret && transaction_ != 0;
    return message;
  }

  std::array<Side, 2> sides_;
  std::unique_ptr<Decoder> binary_ = make_binary_decoder();
  bool is_paired_ = true;  // each request gets one reply
  std::uint64_t requests_ = 0;
  std::deque<bool> awaited_;     // for each request without a reply, whether that is secret
  bool hides_unpaired_ = false;  // any other message of the server may be a secret reply
  bool is_transaction_secret_ = false;
  std::uint64_t transactions_ = 0;
  std::uint64_t transaction_ = 0;
};

}  // namespace

// Clients send arrays of bulk strings. Inline commands are shown as text.
Match begins_resp(std::string_view bytes) {
  if (!bytes.starts_with('*')) return Match::no;
  const std::size_t end = bytes.find_first_not_of("0123456789", 1);
  if (end == std::string_view::npos) return Match::needs_more;
  constexpr std::string_view next = "\r\n$";
  const std::string_view rest = bytes.substr(end, next.size());
  if (end == 1 || !next.starts_with(rest)) return Match::no;
  return rest == next ? Match::yes : Match::needs_more;
}

std::unique_ptr<Decoder> make_resp_decoder() { return std::make_unique<RespDecoder>(); }

}  // namespace piccolo::sim::traffic
