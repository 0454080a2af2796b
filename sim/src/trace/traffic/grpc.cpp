#include "trace/traffic/grpc.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <optional>

#include "trace/traffic/secrets.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::sim::traffic {
namespace {

constexpr std::size_t grpc_prefix_bytes = 5;  // a flag for compression, and the size

std::size_t grpc_size_in(std::string_view prefix) noexcept {
  return big_endian_number(prefix.substr(1, 4));
}

enum class WireType : std::uint8_t { varint = 0, fixed64 = 1, bytes = 2, fixed32 = 5 };

struct ProtobufField {
  std::uint64_t tag = 0;
  WireType type = WireType::varint;
  std::uint64_t number = 0;
  std::string_view bytes = {};
};

std::optional<std::uint64_t> take_varint(std::string_view& rest) noexcept {
  std::uint64_t number = 0;
  for (unsigned shift = 0; shift < 64 && !rest.empty(); shift += 7) {
    const std::uint64_t byte = static_cast<unsigned char>(rest.front());
    rest.remove_prefix(1);
    number |= (byte & 0x7fU) << shift;
    if (byte < 0x80) return number;
  }
  return std::nullopt;
}

std::optional<ProtobufField> take_field(std::string_view& rest) noexcept {
  const auto key = take_varint(rest);
  if (!key || *key < 8 || *key > UINT32_MAX) return std::nullopt;
  ProtobufField field{*key / 8, static_cast<WireType>(*key % 8)};
  std::optional<std::uint64_t> size;
  if (field.type == WireType::varint) {
    const auto number = take_varint(rest);
    field.number = number.value_or(0);
    return number ? std::optional(field) : std::nullopt;
  }
  if (field.type == WireType::bytes) size = take_varint(rest);
  if (field.type == WireType::fixed64) size = 8;
  if (field.type == WireType::fixed32) size = 4;
  if (!size || *size > rest.size()) return std::nullopt;
  field.bytes = rest.substr(0, *size);
  rest.remove_prefix(*size);
  if (field.type != WireType::bytes) field.number = little_endian_number(field.bytes);
  return field;
}

bool is_protobuf(std::string_view bytes) noexcept {
  while (!bytes.empty()) {
    if (!take_field(bytes)) return false;
  }
  return true;
}

// A fixed size can hold an integer or a float. Integers rarely look like floats of a usual size.
std::string number_text_of(const ProtobufField& field) {
  constexpr std::uint64_t usual_min = 30;  // from 2^-30 to 2^50
  constexpr std::uint64_t usual_max = 50;
  const bool is_wide = field.type == WireType::fixed64;
  const std::uint64_t exponent =
      is_wide ? field.number >> 52U & 0x7ffU : field.number >> 23U & 0xffU;
  const std::uint64_t bias = is_wide ? 1023 : 127;
  if (field.type != WireType::varint && exponent >= bias - usual_min &&
      exponent <= bias + usual_max)
    return real_number_text(field.bytes);
  // A small negative number has all 64 bits. A large identifier is likelier to be unsigned.
  const auto negative = static_cast<std::int64_t>(field.number);
  return negative < 0 && negative >= INT32_MIN ? std::to_string(negative)
                                               : std::to_string(field.number);
}

}  // namespace

bool is_grpc_content_type(std::string_view type) {
  return type.substr(0, type.find_first_of("+;")) == "application/grpc";
}

bool is_grpc_login(std::string_view path) {
  const std::string lower = lower_case(path);
  return std::ranges::any_of(std::array{"login", "signin", "signup", "authenticate"},
                             [&lower](const char* word) { return lower.contains(word); });
}

GrpcStatus grpc_status_of(std::string_view code) {
  struct Known {
    std::string_view name;
    bool answers_request = false;
  };
  constexpr std::array<Known, 17> statuses{{{"OK"},
                                            {"CANCELLED"},
                                            {"UNKNOWN"},
                                            {"INVALID_ARGUMENT", true},
                                            {"DEADLINE_EXCEEDED"},
                                            {"NOT_FOUND", true},
                                            {"ALREADY_EXISTS", true},
                                            {"PERMISSION_DENIED", true},
                                            {"RESOURCE_EXHAUSTED"},
                                            {"FAILED_PRECONDITION", true},
                                            {"ABORTED"},
                                            {"OUT_OF_RANGE", true},
                                            {"UNIMPLEMENTED", true},
                                            {"INTERNAL"},
                                            {"UNAVAILABLE"},
                                            {"DATA_LOSS"},
                                            {"UNAUTHENTICATED", true}}};
  std::size_t index = 0;
  const auto [end, error] = std::from_chars(code.data(), code.data() + code.size(), index);
  if (error != std::errc() || end != code.data() + code.size() || index >= statuses.size())
    return {"status " + masked(code)};
  return {std::string(statuses[index].name), index != 0, statuses[index].answers_request};
}

std::string grpc_message_of(std::string_view encoded) {
  std::string message;
  while (!encoded.empty()) {
    unsigned char byte = 0;
    const char* const at = encoded.data();
    const bool is_escape = encoded.size() >= 3 && encoded.front() == '%' &&
                           std::from_chars(at + 1, at + 3, byte, 16).ptr == at + 3;
    message += is_escape ? static_cast<char>(byte) : encoded.front();
    encoded.remove_prefix(is_escape ? 3 : 1);
  }
  return message;
}

void GrpcBody::add(std::string_view bytes, HttpParts& parts) {
  const std::string_view skipped = bytes.substr(0, to_skip_);
  parts.content += skipped;
  to_skip_ -= skipped.size();
  std::string_view rest = buffer_.append(bytes.substr(skipped.size()));
  while (rest.size() >= grpc_prefix_bytes &&
         rest.size() - grpc_prefix_bytes >= grpc_size_in(rest)) {
    const std::string_view message = rest.substr(grpc_prefix_bytes, grpc_size_in(rest));
    add_message(message, rest.front() != '\0', parts);
    rest.remove_prefix(grpc_prefix_bytes + message.size());
  }
  if (rest.size() < buffer_.size()) std::string(rest).swap(buffer_);
}

void GrpcBody::skip_message(HttpParts& parts) {
  if (buffer_.size() < grpc_prefix_bytes) return;
  to_skip_ = grpc_prefix_bytes + grpc_size_in(buffer_) - buffer_.size();
  parts.body += " " + size_text(grpc_size_in(buffer_));
  parts.content.append(buffer_, grpc_prefix_bytes);
  std::string().swap(buffer_);
  has_message_ = has_binary_ = true;
}

void GrpcBody::add_message(std::string_view bytes, bool is_compressed, HttpParts& parts) {
  has_message_ = true;
  parts.body += ' ';
  if (is_compressed) {
    has_binary_ = true;
    parts.body += fmt::format("<{} compressed bytes>", bytes.size());
  } else if (is_protobuf(bytes)) {
    add_fields(bytes, 0, parts);
  } else {
    add_bytes(bytes, 0, parts);
  }
}

void GrpcBody::add_fields(std::string_view bytes, std::size_t depth, HttpParts& parts) {
  parts.body += '{';
  bool follows_key = false;
  while (const auto field = take_field(bytes)) {
    parts.body += fmt::format("{}: ", field->tag);
    const std::size_t value = parts.body.size();
    if (field->type == WireType::bytes) {
      add_bytes(field->bytes, depth + 1, parts);
      if (follows_key) parts.body.replace(value, std::string::npos, mask);
      follows_key |= is_secret_key(field->bytes);
    } else {
      const std::string number = number_text_of(*field);
      parts.body += number;
      parts.content.append(number).append("\n");
    }
    if (!bytes.empty()) parts.body += ", ";
  }
  parts.body += '}';
}

// A string, a message or other bytes. A message whose first field is a string begins with "\n".
void GrpcBody::add_bytes(std::string_view bytes, std::size_t depth, HttpParts& parts) {
  constexpr std::size_t depth_max = 16;
  const bool is_plain = is_text(bytes);
  if ((!is_plain || bytes.starts_with('\n')) && depth < depth_max && is_protobuf(bytes))
    return add_fields(bytes, depth, parts);
  parts.content.append(bytes).append("\n");
  has_binary_ |= !is_plain;
  names_secret_ |= is_plain && asks_for_secret(bytes);
  parts.body += is_plain ? '"' + masked(bytes) + '"' : size_text(bytes.size());
}

}  // namespace piccolo::sim::traffic
