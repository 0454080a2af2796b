#include "sockets/name_server.hpp"

#include <algorithm>
#include <array>
#include <cstdint>

#include "fs/mounts.hpp"
#include "piccolo/core/error.hpp"

namespace piccolo::posix {
namespace {

constexpr std::size_t dns_header_bytes = 12;
constexpr std::size_t type_and_class_bytes = 4;
constexpr unsigned type_a = 1;
constexpr unsigned type_ptr = 12;
constexpr unsigned type_aaaa = 28;
constexpr unsigned server_failure = 2;
constexpr unsigned no_such_name = 3;

unsigned number_at(std::span<const std::byte> message, std::size_t at) noexcept {
  return std::to_integer<unsigned>(message[at]) << 8U | std::to_integer<unsigned>(message[at + 1]);
}

void put(std::vector<std::byte>& message, unsigned number) {
  message.push_back(static_cast<std::byte>(number >> 8U));
  message.push_back(static_cast<std::byte>(number & 0xffU));
}

// Each record has the name and the type of the question.
std::vector<std::byte> answer_with(const NameQuestion& question, unsigned error,
                                   const std::vector<std::vector<std::byte>>& records) {
  constexpr unsigned answered = 0x8180;  // a response, with recursion
  constexpr unsigned name_of_question = 0xc000U | dns_header_bytes;
  constexpr unsigned internet = 1;
  constexpr unsigned seconds_valid = 60;
  std::vector<std::byte> message(question.message.begin(), question.message.begin() + 2);
  for (const unsigned each : {answered | error, 1U, static_cast<unsigned>(records.size()), 0U, 0U})
    put(message, each);
  message.insert(message.end(), question.message.begin() + dns_header_bytes,
                 question.message.end());
  for (const std::vector<std::byte>& record : records) {
    for (const unsigned each : {name_of_question, question.type, internet, 0U, seconds_valid})
      put(message, each);
    put(message, static_cast<unsigned>(record.size()));
    message.insert(message.end(), record.begin(), record.end());
  }
  return message;
}

std::vector<std::string_view> labels_of(std::string_view name) {
  std::vector<std::string_view> labels;
  while (!name.empty()) {
    labels.push_back(name.substr(0, name.find('.')));
    name.remove_prefix(std::min(name.size(), labels.back().size() + 1));
  }
  return labels;
}

}  // namespace

Endpoint name_server(Env& env) {
  constexpr std::uint16_t domain = 53;
  return Endpoint(IpAddress::v4(127, 0, 0, Mounts::of(env).container() != nullptr ? 11 : 53),
                  domain);
}

std::optional<NameQuestion> read_question(std::span<const std::byte> message) {
  NameQuestion question;
  std::size_t at = dns_header_bytes;
  while (at < message.size() && message[at] != std::byte{0}) {
    const auto length = std::to_integer<std::size_t>(message[at]);
    if (length > 63 || at + 1 + length >= message.size()) return std::nullopt;
    if (!question.name.empty()) question.name += '.';
    for (const std::byte letter : message.subspan(at + 1, length))
      question.name += static_cast<char>(letter);
    at += 1 + length;
  }
  const std::size_t end = at + 1 + type_and_class_bytes;
  if (end > message.size()) return std::nullopt;
  question.type = number_at(message, at + 1);
  question.message.assign(message.begin(), message.begin() + static_cast<std::ptrdiff_t>(end));
  return question;
}

std::optional<IpAddress> reversed_address(const NameQuestion& question) {
  const bool is_v4 = question.name.ends_with(".in-addr.arpa");
  if (!is_v4 && !question.name.ends_with(".ip6.arpa")) return std::nullopt;
  const std::vector<std::string_view> labels = labels_of(question.name);
  std::string text;
  for (std::size_t left = labels.size() - 2; left > 0; --left) {
    if (!text.empty() && (is_v4 || left % 4 == 0)) text += is_v4 ? '.' : ':';
    text += labels[left - 1];
  }
  const Result<IpAddress> address = IpAddress::parse(text);
  return address ? std::optional(*address) : std::nullopt;
}

std::vector<std::byte> write_answer(const NameQuestion& question,
                                    const Result<std::vector<Endpoint>>& found) {
  if (!found) {
    const bool is_unknown = found.error() == Errc::host_not_found;
    return answer_with(question, is_unknown ? no_such_name : server_failure, {});
  }
  std::vector<std::vector<std::byte>> records;
  for (const Endpoint& each : *found) {
    const bool is_v4 = each.address.is_v4();
    if (question.type != (is_v4 ? type_a : type_aaaa)) continue;
    const auto bytes = std::as_bytes(std::span(each.address.bytes())).first(is_v4 ? 4 : 16);
    records.emplace_back(bytes.begin(), bytes.end());
  }
  return answer_with(question, 0, records);
}

std::vector<std::byte> write_reverse_answer(const NameQuestion& question, std::string_view name) {
  if (name.empty()) return answer_with(question, no_such_name, {});
  if (question.type != type_ptr) return answer_with(question, 0, {});
  std::vector<std::byte> record;
  for (const std::string_view label : labels_of(name)) {
    record.push_back(static_cast<std::byte>(label.size()));
    for (const char letter : label) record.push_back(static_cast<std::byte>(letter));
  }
  record.push_back(std::byte{0});
  return answer_with(question, 0, {record});
}

}  // namespace piccolo::posix
