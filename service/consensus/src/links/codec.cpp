#include "links/codec.hpp"

#include <array>
#include <bit>
#include <concepts>
#include <cstring>
#include <memory>
#include <type_traits>
#include <utility>
#include <variant>

#include "piccolo/consensus/detail/little_endian.hpp"

namespace piccolo::consensus::link {
namespace {

constexpr std::uint64_t magic = 0x006f'6c6f'6363'6970ULL;  // "piccolo"
// The name of the application follows this one. No release of the store accepts it.
constexpr std::uint64_t application_magic = 0x416f'6c6f'6363'6970ULL;  // "piccoloA"
constexpr std::size_t client_address_max = 300;
// Reading a configuration takes quadratic time.
constexpr std::size_t configuration_max = std::size_t{64} << 10U;

// `Encoder` and `Decoder` pass through the same `fields`, so they agree on the format.
class Encoder {
 public:
  explicit Encoder(std::string& to) noexcept : to_(to) {}

  template <std::unsigned_integral T>
  void number(T value) {
    const auto bytes = std::bit_cast<std::array<char, sizeof(T)>>(little_endian(value));
    to_.append(bytes.data(), bytes.size());
  }
  void time(Duration value) { number(static_cast<std::uint64_t>(value.count())); }
  void flag(bool value) { number(std::uint8_t{value}); }
  template <class E>
  void choice(E value, E) {
    number(static_cast<std::uint8_t>(value));
  }
  void text(std::string_view value) {
    number(static_cast<std::uint32_t>(value.size()));
    to_.append(value);
  }
  void shared_text(const std::shared_ptr<const std::string>& value) { text(*value); }
  template <class T>
  void list(const std::vector<T>& values) {
    number(static_cast<std::uint32_t>(values.size()));
    for (const T& value : values) fields(*this, value);
  }
  void configuration(const raft::Configuration& value) { text(to_text(value)); }
  template <class... T>
  void one_of(const std::variant<T...>& value) {
    number(static_cast<std::uint8_t>(value.index()));
    std::visit([this](const auto& chosen) { fields(*this, chosen); }, value);
  }

 private:
  std::string& to_;
};

// After the first mistake, everything reads as empty.
class Decoder {
 public:
  explicit Decoder(std::string_view from) noexcept : from_(from) {}

  bool failed() const noexcept { return failed_; }
  bool finished() const noexcept { return !failed_ && from_.empty(); }
  void require(bool condition) noexcept {
    if (condition) return;
    failed_ = true;
    from_ = {};
  }

  template <std::unsigned_integral T>
  void number(T& value) noexcept {
    value = 0;
    require(from_.size() >= sizeof value);
    if (failed_) return;
    std::memcpy(&value, from_.data(), sizeof value);
    value = little_endian(value);
    from_.remove_prefix(sizeof value);
  }
  void time(Duration& value) noexcept {
    std::uint64_t read = 0;
    number(read);
    value = Duration(static_cast<std::int64_t>(read));
  }
  void flag(bool& value) noexcept {
    std::uint8_t read = 0;
    number(read);
    require(read <= 1);
    value = read == 1;
  }
  template <class E>
  void choice(E& value, E last) noexcept {
    std::uint8_t read = 0;
    number(read);
    require(read <= static_cast<std::uint8_t>(last));
    value = failed_ ? E() : static_cast<E>(read);
  }
  std::string_view view() noexcept {
    std::uint32_t size = 0;
    number(size);
    require(size <= from_.size());
    if (failed_) return {};
    const std::string_view read = from_.substr(0, size);
    from_.remove_prefix(size);
    return read;
  }
  void text(std::string& value) { value = view(); }
  void shared_text(std::shared_ptr<const std::string>& value) {
    value = std::make_shared<const std::string>(view());
  }
  template <class T>
  void list(std::vector<T>& values) {
    std::uint32_t size = 0;
    number(size);
    // Not reserved: only elements that are there take memory.
    for (; size > 0 && !failed_; --size) fields(*this, values.emplace_back());
  }
  void configuration(raft::Configuration& value) {
    const std::string_view read = view();
    require(read.size() <= configuration_max);
    if (failed_) return;
    auto parsed = raft::configuration_from(read);
    require(parsed.has_value());
    if (parsed) value = *std::move(parsed);
  }
  template <class... T>
  void one_of(std::variant<T...>& value) {
    std::uint8_t index = 0;
    number(index);
    require(index < sizeof...(T));
    if (failed_) return;
    std::uint8_t at = 0;
    const auto read = [this, &value]<class Chosen>(std::type_identity<Chosen>) {
      fields(*this, value.template emplace<Chosen>());
    };
    ((at++ == index ? read(std::type_identity<T>()) : void()), ...);
  }

 private:
  std::string_view from_;
  bool failed_ = false;
};

template <class T, class U>
concept Is = std::same_as<std::remove_const_t<T>, U>;

void fields(auto& codec, Is<std::uint64_t> auto& number) { codec.number(number); }

// The bindings do not compile if a type gets another member.

void fields(auto& codec, Is<raft::Position> auto& position) {
  auto& [index, term] = position;
  codec.number(index);
  codec.number(term);
}

void fields(auto& codec, Is<raft::Entry> auto& entry) {
  auto& [term, kind, data] = entry;
  codec.number(term);
  codec.choice(kind, raft::Entry::Kind{UINT8_MAX});  // the receiver reports an unknown one
  codec.shared_text(data);
}

void fields(auto& codec, Is<raft::RequestVote> auto& request) {
  auto& [last_log, is_pre_vote, is_transfer] = request;
  fields(codec, last_log);
  codec.flag(is_pre_vote);
  codec.flag(is_transfer);
}

void fields(auto& codec, Is<raft::RequestVoteReply> auto& reply) {
  auto& [is_pre_vote, granted] = reply;
  codec.flag(is_pre_vote);
  codec.flag(granted);
}

void fields(auto& codec, Is<raft::AppendEntries> auto& request) {
  auto& [prev_log, entries, leader_commit, round] = request;
  fields(codec, prev_log);
  codec.number(leader_commit);
  codec.number(round);
  codec.list(entries);
}

void fields(auto& codec, Is<raft::AppendEntriesReply> auto& reply) {
  auto& [success, match, rejected, hint, round] = reply;
  codec.flag(success);
  codec.number(match);
  codec.number(rejected);
  fields(codec, hint);
  codec.number(round);
}

void fields(auto& codec, Is<raft::InstallSnapshot> auto& request) {
  auto& [snapshot] = request;
  auto& [last_included, configuration] = snapshot;
  fields(codec, last_included);
  codec.configuration(configuration);
}

void fields(auto& codec, Is<raft::InstallSnapshotReply> auto& reply) {
  auto& [match] = reply;
  codec.number(match);
}

void fields(auto&, Is<raft::TimeoutNow> auto&) { static_assert(std::is_empty_v<raft::TimeoutNow>); }

void fields(auto& codec, Is<raft::Message> auto& message) {
  auto& [from, to, term, body] = message;
  codec.number(from);
  codec.number(to);
  codec.number(term);
  codec.one_of(body);
}

void fields(auto& codec, Is<Hello> auto& hello) {
  auto& [cluster, server, fresh, client_address, instance, configured_at, members, data_version,
         health, address, announced, request_bytes, format, held_version, hosts, first_host] =
      hello;
  codec.number(cluster);
  codec.number(server);
  codec.flag(fresh);
  codec.text(client_address);
}

void fields(auto& codec, Is<MemberHealth> auto& health) {
  auto& [used_version, quota_bytes, can_write, leads, applied, digest, same_data, is_outvoted,
         contention, is_behind, used_format, is_copy, founding_hosts] = health;
  codec.number(used_version);
  codec.number(quota_bytes);
  codec.flag(can_write);
  codec.number(leads);
  fields(codec, applied);
  codec.number(digest);
  codec.list(same_data);
  codec.flag(is_outvoted);
}

void fields_of_version_2(auto& codec, Is<Hello> auto& hello) {
  codec.number(hello.instance);
  codec.number(hello.configured_at);
  codec.list(hello.members);
}

void fields_of_version_3(auto& codec, Is<Hello> auto& hello) {
  codec.number(hello.data_version);
  fields(codec, hello.health);
  codec.text(hello.address);
}

void fields_of_version_4(auto& codec, Is<Hello> auto& hello) {
  codec.choice(hello.health.contention, Contention::high);
}

void fields_of_version_5(auto& codec, Is<Hello> auto& hello) {
  codec.flag(hello.health.is_behind);
  codec.text(hello.announced.host);
  codec.number(hello.announced.client_port);
  codec.number(hello.announced.sentinel_port);
  codec.number(hello.request_bytes);
}

// It repeats the three fields that `for_older_members` changes.
void fields_of_version_9(auto& codec, Is<Hello> auto& hello) {
  codec.number(hello.data_version);
  fields(codec, hello.health.applied);
  codec.number(hello.health.digest);
  codec.number(hello.format);
  codec.number(hello.held_version);
  codec.number(hello.hosts);
  codec.number(hello.first_host);
  codec.number(hello.health.used_format);
  codec.flag(hello.health.is_copy);
  codec.number(hello.health.founding_hosts);
}

// An older leader raises the version as soon as all members know it, and older members compare the
// digests of all who announce their own version.
Hello for_older_members(Hello hello) {
  hello.data_version = hello.held_version;
  hello.health.applied = {};
  hello.health.digest = 0;
  return hello;
}

void fields_before_version_7(auto& codec, Is<Hello> auto& hello, std::uint16_t version) {
  fields(codec, hello);
  if (version >= 2) fields_of_version_2(codec, hello);
  if (version >= 3) fields_of_version_3(codec, hello);
  if (version >= 4) fields_of_version_4(codec, hello);
  if (version >= 5) fields_of_version_5(codec, hello);
}

// The text of these two comes last, and from elsewhere.

void fields(auto& codec, Is<SnapshotSlice> auto& slice) {
  auto& [last_included, offset, data] = slice;
  fields(codec, last_included);
  codec.number(offset);
}

void fields(auto& codec, Is<ForwardedRequest> auto& request) {
  auto& [writes, resp_version, count, requests, deadline] = request;
  codec.flag(writes);
  codec.number(resp_version);
  codec.number(count);
}

void fields(auto& codec, Is<ForwardResult> auto& result) {
  auto& [outcome, replies, work, open_until] = result;
  codec.choice(outcome, ForwardResult::Outcome::unknown);
  codec.text(replies);
}

template <class T>
void encode_numbered(Encoder encoder, const Numbered<T>& numbered) {
  encoder.number(numbered.number);
  fields(encoder, numbered.message);
}

template <class T>
Numbered<T> decode_numbered(Decoder& decoder) {
  Numbered<T> read;
  decoder.number(read.number);
  fields(decoder, read.message);
  return read;
}

template <class T>
std::optional<T> finished(const Decoder& decoder, T& message) {
  if (!decoder.finished()) return std::nullopt;
  return std::move(message);
}

}  // namespace

void encode(std::string& to, const Introduction& introduction) {
  Encoder encoder(to);
  encoder.number(introduction.application.empty() ? magic : application_magic);
  if (!introduction.application.empty()) encoder.text(introduction.application);
  encoder.number(introduction.versions.oldest);
  encoder.number(introduction.versions.newest);
  const Hello& hello = introduction.hello;
  const std::uint16_t version = introduction.versions.newest;
  if (version >= 9 && hello.held_version != 0 && hello.held_version < hello.data_version) {
    const Hello held = for_older_members(hello);
    fields_before_version_7(encoder, held, version);
  } else {
    fields_before_version_7(encoder, hello, version);
  }
  if (version >= 7) encoder.time(introduction.clock);
  if (version < 9) return;
  fields_of_version_9(encoder, hello);
  encoder.time(introduction.wall_clock);
}

void encode(std::string& to, const raft::Message& message) {
  Encoder encoder(to);
  fields(encoder, message);
}

void encode(std::string& to, const Numbered<SnapshotSlice>& slice, std::string_view data) {
  encode_numbered(Encoder(to), slice);
  Encoder(to).text(data);
}

void encode(std::string& to, const Numbered<ForwardedRequest>& request, std::string_view requests) {
  encode_numbered(Encoder(to), request);
  Encoder(to).text(requests);
  // Without it, the message is that of version 6.
  if (request.message.deadline != Duration::max()) Encoder(to).time(request.message.deadline);
}

void encode(std::string& to, const Numbered<ForwardResult>& reply) {
  encode_numbered(Encoder(to), reply);
  // Without it, the message is that of version 3.
  if (reply.message.work != 0) Encoder(to).number(reply.message.work);
}

template <>
std::optional<Introduction> decode(std::string_view bytes) {
  Decoder decoder(bytes);
  Introduction read;
  std::uint64_t first = 0;
  decoder.number(first);
  if (first == application_magic) decoder.text(read.application);
  decoder.number(read.versions.oldest);
  decoder.number(read.versions.newest);
  decoder.require(first == (read.application.empty() ? magic : application_magic) &&
                  read.versions.oldest <= read.versions.newest);
  if (decoder.failed()) return std::nullopt;
  if (!read.versions.overlap(ProtocolVersions())) return read;
  fields_before_version_7(decoder, read.hello, read.versions.newest);
  if (read.versions.newest >= 7) decoder.time(read.clock);
  if (read.versions.newest >= 9) {
    fields_of_version_9(decoder, read.hello);
    decoder.time(read.wall_clock);
  }
  decoder.require(read.hello.announced.host.size() <= client_address_max);
  decoder.require(read.hello.server != 0 && read.hello.client_address.size() <= client_address_max);
  // A later version may add something at the end.
  if (decoder.failed()) return std::nullopt;
  return read;
}

template <>
std::optional<raft::Message> decode(std::string_view bytes) {
  Decoder decoder(bytes);
  raft::Message read;
  fields(decoder, read);
  return finished(decoder, read);
}

template <>
std::optional<Numbered<SnapshotSlice>> decode(std::string_view bytes) {
  Decoder decoder(bytes);
  auto read = decode_numbered<SnapshotSlice>(decoder);
  decoder.text(read.message.data);
  return finished(decoder, read);
}

template <>
std::optional<Numbered<ForwardedRequest>> decode(std::string_view bytes) {
  Decoder decoder(bytes);
  auto read = decode_numbered<ForwardedRequest>(decoder);
  decoder.text(read.message.requests);
  if (!decoder.finished()) {
    decoder.time(read.message.deadline);
    decoder.require(read.message.deadline != Duration::max());
  }
  return finished(decoder, read);
}

template <>
std::optional<Numbered<ForwardResult>> decode(std::string_view bytes) {
  Decoder decoder(bytes);
  auto read = decode_numbered<ForwardResult>(decoder);
  if (!decoder.finished()) {
    decoder.number(read.message.work);
    decoder.require(read.message.work != 0);
  }
  return finished(decoder, read);
}

}  // namespace piccolo::consensus::link
