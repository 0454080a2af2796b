#include "store/protocols.hpp"

#include <fmt/format.h>

#include <chrono>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <random>
#include <utility>

namespace piccolo::bench {
namespace {

using namespace std::string_view_literals;

constexpr std::string_view value =
    "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"
    "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx";

// As redis-benchmark names it.
std::string key_of(std::size_t number) { return fmt::format("key:{:012}", number % keys); }

// A key that has nothing to do with that of the previous number.
std::string scattered_key(std::size_t number) { return key_of(number * 48'271); }

std::uint64_t new_token() {
  std::random_device random;
  return std::uint64_t{random()} << 30U ^ random();
}

class RedisConversation final : public Conversation {
 public:
  explicit RedisConversation(std::string_view kind) : kind_(kind) {}

  void begin(std::size_t number) override {
    if (kind_ == "set") return ask({"SET", scattered_key(number), value}, "+OK\r\n");
    if (kind_ == "get")
      return ask({"GET", scattered_key(number)}, fmt::format("$100\r\n{}\r\n", value));
    if (kind_ == "fill") {
      output += fmt::format("*{}\r\n$4\r\nMSET\r\n", 1 + 2 * keys_in_fill);
      for (std::size_t key = 0; key < keys_in_fill; ++key)
        add({key_of(number * keys_in_fill + key), value});
      expected_ = "+OK\r\n";
      return;
    }
    if (kind_.contains(':')) return change_element(number);
    require(kind_ == "lock", "unknown kind of operation");
    lock_ = fmt::format("lock:{}:{}", token_, number);
    ask({"SET", lock_, token_, "NX", "PX", "30000"}, "+OK\r\n");
  }

  bool take(std::string_view received) override {
    require(expected_.starts_with(received), received);
    expected_.erase(0, received.size());
    if (!expected_.empty()) return false;
    if (lock_.empty()) return true;
    const bool is_cached = std::exchange(has_sent_script_, true);
    ask({is_cached ? "EVALSHA" : "EVAL", is_cached ? release_sha : release, "1", lock_, token_},
        ":1\r\n");
    lock_.clear();
    return false;
  }

 private:
  static constexpr std::string_view release =
      "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return "
      "0";
  static constexpr std::string_view release_sha = "2e47b373b4dbd63ee966d2eb9fe24ed6a138ad4e";

  static constexpr std::string_view limiter =
      "redis.call('zremrangebyrank', KEYS[1], 0, 0) "
      "if redis.call('zcard', KEYS[1]) >= tonumber(ARGV[1]) then return 0 end "
      "return redis.call('zadd', KEYS[1], ARGV[2], ARGV[3])";
  static constexpr std::string_view limiter_sha = "9baf58f223211991bffa5a69557766b8b52f29a5";

  void change_element(std::size_t number) {
    const std::string size = kind_.substr(kind_.find(':') + 1);
    const std::string name = fmt::format("{:020}", number * 48'271 % std::stoul(size));
    const std::string score = std::to_string((token_bits_ + number) * 69'621 % std::stoul(size));
    if (kind_.starts_with("hset:")) return ask({"HSET", "hash", name, score}, ":0\r\n");
    if (kind_.starts_with("zadd:")) return ask({"ZADD", "set", score, name}, ":0\r\n");
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    const bool is_cached = std::exchange(has_sent_script_, true);
    ask({is_cached ? "EVALSHA" : "EVAL", is_cached ? limiter_sha : limiter, "1", "set", size,
         std::to_string(now / std::chrono::microseconds(1)),
         fmt::format("{}:{}", token_.substr(0, 8), number)},
        ":1\r\n");
  }

  void add(std::initializer_list<std::string_view> words) {
    for (const std::string_view word : words)
      fmt::format_to(std::back_inserter(output), "${}\r\n{}\r\n", word.size(), word);
  }
  void ask(std::initializer_list<std::string_view> words, std::string_view expected) {
    fmt::format_to(std::back_inserter(output), "*{}\r\n", words.size());
    add(words);
    expected_ = expected;
  }

  const std::string kind_;
  const std::uint64_t token_bits_ = new_token();
  const std::string token_ = fmt::format("{:x}", token_bits_);
  std::string lock_;  // to release next
  std::string expected_;
  bool has_sent_script_ = false;
};

// ---- Protocol Buffers and HTTP/2 ----

std::string varint(std::uint64_t number) {
  std::string bytes;
  for (; number >= 128; number >>= 7U) bytes += static_cast<char>(number | 128U);
  return bytes + static_cast<char>(number);
}

std::string field(unsigned number, std::uint64_t content) {
  return varint(number << 3U) + varint(content);
}

std::string field(unsigned number, std::string_view content) {
  return (varint(number << 3U | 2U) + varint(content.size())).append(content);
}

std::string big_endian(std::size_t number, std::size_t size) {
  std::string bytes;
  while (size > 0) bytes += static_cast<char>(number >> (8 * --size));
  return bytes;
}

class EtcdConversation final : public Conversation {
 public:
  explicit EtcdConversation(std::string_view kind) : kind_(kind) {
    output = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    add_frame(settings, 0, 0, "");
    add_frame(window_update, 0, 0, big_endian(1U << 30U, 4));
  }

  void begin(std::size_t number) override {
    const auto put = [](const std::string& key) { return field(1, key) + field(2, value); };
    if (kind_ == "set") return call("/etcdserverpb.KV/Put", put(scattered_key(number)));
    if (kind_ == "get") return call("/etcdserverpb.KV/Range", field(1, scattered_key(number)));
    if (kind_ == "fill") {
      std::string puts;
      for (std::size_t key = 0; key < keys_in_fill; ++key)
        puts += field(2, field(2, put(key_of(number * keys_in_fill + key))));
      return call("/etcdserverpb.KV/Txn", puts);
    }
    require(kind_ == "lock", "unknown kind of operation");
    lock_ = fmt::format("lock:{:x}:{}", lease_, number);
    if (has_lease_) return take_lock();
    call("/etcdserverpb.Lease/LeaseGrant", field(1, 600) + field(2, lease_));
  }

  bool take(std::string_view received) override {
    const std::optional<std::string> reply = take_frames(received);
    if (!reply) return false;
    if (kind_ == "get") require(reply->contains(value), "etcd has not sent the value");
    if (lock_.empty()) return true;
    if (!std::exchange(has_lease_, true)) {
      take_lock();
    } else {
      require(reply->contains(lock_), "etcd has not sent the key of the lock");
      call("/v3lockpb.Lock/Unlock", field(1, reply->substr(reply->find(lock_))));
      lock_.clear();
    }
    return false;
  }

 private:
  static constexpr char data = 0;
  static constexpr char headers = 1;
  static constexpr char settings = 4;
  static constexpr char ping = 6;
  static constexpr char window_update = 8;
  static constexpr char end_or_ack = 1;
  static constexpr char end_headers = 4;

  void take_lock() { call("/v3lockpb.Lock/Lock", field(1, lock_) + field(2, lease_)); }

  void add_frame(char kind, char flags, std::size_t stream, std::string_view payload) {
    output.append(big_endian(payload.size(), 3) + kind + flags + big_endian(stream, 4))
        .append(payload);
  }

  void call(std::string_view path, const std::string& message) {
    const std::size_t stream = 2 * calls_++ + 1;
    // HPACK's static table: POST, http, the path, the authority and the content type.
    add_frame(headers, end_headers, stream,
              fmt::format("\x83\x86\x04{}{}{}", static_cast<char>(path.size()), path,
                          "\x01\x01h\x0f\x10\x10"
                          "application/grpc"sv));
    add_frame(data, end_or_ack, stream, '\0' + big_endian(message.size(), 4) + message);
  }

  // The message of the reply, when it is complete.
  std::optional<std::string> take_frames(std::string_view received) {
    input_ += received;
    std::optional<std::string> reply;
    const auto byte = [this](std::size_t at) -> std::size_t {
      return static_cast<unsigned char>(input_[at]);
    };
    while (input_.size() >= 9) {
      const std::size_t size = byte(0) << 16U | byte(1) << 8U | byte(2);
      if (input_.size() < 9 + size) break;
      const char kind = input_[3];
      const bool is_flagged = (input_[4] & end_or_ack) != 0;
      const std::string_view payload = std::string_view(input_).substr(9, size);
      if (kind == data) message_ += payload;
      if ((kind == settings || kind == ping) && !is_flagged)
        add_frame(kind, end_or_ack, 0, kind == ping ? payload : "");
      if (kind == headers && is_flagged) {
        require(!message_.empty(), "a request to etcd has failed");  // an error has only headers
        reply = std::exchange(message_, {}).substr(5);
      }
      input_.erase(0, 9 + size);
    }
    return reply;
  }

  const std::string kind_;
  const std::uint64_t lease_ = new_token();
  bool has_lease_ = false;
  std::string lock_;  // to take and release
  std::size_t calls_ = 0;
  std::string input_;
  std::string message_;
};

}  // namespace

std::unique_ptr<Conversation> talk_to_redis(std::string_view kind) {
  return std::make_unique<RedisConversation>(kind);
}

std::unique_ptr<Conversation> talk_to_etcd(std::string_view kind) {
  return std::make_unique<EtcdConversation>(kind);
}

}  // namespace piccolo::bench
