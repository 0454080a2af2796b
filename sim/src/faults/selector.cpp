#include "faults/selector.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <set>
#include <vector>

#include "faults/fault_values.hpp"
#include "faults/rules.hpp"
#include "piccolo/config/printable.hpp"

namespace piccolo {
namespace {

// In the order of `PacketProtocol` and of `Address::Family`.
constexpr std::array<std::string_view, 3> protocol_words{"tcp", "udp", "icmp"};
constexpr std::array<std::string_view, 2> family_words{"ipv4", "ipv6"};

std::string given_twice(std::string_view what) {
  return fmt::format(
      "a packet must match all conditions, so give {} once; list a second fault for another", what);
}

template <class Value, class Words>
std::optional<std::string> read_choice(std::string_view word, const Words& words,
                                       std::string_view what, std::optional<Value>& value) {
  if (value) return given_twice(what);
  value = static_cast<Value>(std::ranges::find(words, word) - words.begin());
  return std::nullopt;
}

// The number after the first `skipped` characters.
template <class Number>
std::optional<std::string> read_limit(std::string_view word, std::size_t skipped, Number& value) {
  const std::string_view name = word.substr(0, skipped);
  if (value != 0) return given_twice(fmt::format("`{}`", name));
  std::uint16_t number = 0;
  const char* const end = word.data() + word.size();
  const auto [stop, error] = std::from_chars(word.data() + skipped, end, number);
  value = number;
  if (error == std::errc() && stop == end && number > 0) return std::nullopt;
  return fmt::format("`{}` is not valid here; use a number from 1 to 65535 after `{}`",
                     printable(word), name);
}

std::optional<std::string> read_idle_time(std::string_view text, Duration& idle) {
  if (idle.count() != 0) return given_twice("`idle>`");
  const auto time = read_time(text);
  if (!time) return time.error();
  idle = *time;
  if (idle.count() > 0) return std::nullopt;
  return "`idle>0s` is true for all packets; use a time such as `idle>5s`";
}

std::optional<std::string> read_condition(std::string_view word, Fault& fault) {
  PacketSelector& packets = fault.packets;
  if (std::ranges::count(protocol_words, word) > 0)
    return read_choice(word, protocol_words, "the protocol", packets.protocol);
  if (std::ranges::count(family_words, word) > 0)
    return read_choice(word, family_words, "the address family", packets.family);
  if (word.starts_with("port=") && (packets.port != 0 || fault.pick != 0))
    return given_twice("the port");
  if (word.starts_with("port=#")) return read_limit(word, 6, fault.pick);
  if (word.starts_with("port=")) return read_limit(word, 5, packets.port);
  if (word.starts_with("size>")) return read_limit(word, 5, packets.above_bytes);
  if (word.starts_with("size<")) return read_limit(word, 5, packets.below_bytes);
  if (word.starts_with("idle>")) return read_idle_time(word.substr(5), packets.idle);
  return fmt::format(
      "`{}` does not select packets; use `all`, or some of tcp, udp, icmp, ipv4, ipv6, port=N, "
      "size>BYTES, size<BYTES and idle>TIME, separated by commas without spaces",
      printable(word));
}

}  // namespace

std::string print_selector(const Fault& fault) {
  const PacketSelector& packets = fault.packets;
  std::vector<std::string> words;
  if (packets.protocol)
    words.emplace_back(protocol_words[static_cast<std::size_t>(*packets.protocol)]);
  if (packets.family) words.emplace_back(family_words[static_cast<std::size_t>(*packets.family)]);
  if (packets.port != 0) words.push_back(fmt::format("port={}", packets.port));
  if (fault.pick != 0) words.push_back(fmt::format("port=#{}", fault.pick));
  if (packets.above_bytes != 0) words.push_back(fmt::format("size>{}", packets.above_bytes));
  if (packets.below_bytes != 0) words.push_back(fmt::format("size<{}", packets.below_bytes));
  if (packets.idle.count() != 0) words.push_back("idle>" + format_duration(packets.idle));
  return words.empty() ? "all" : fmt::format("{}", fmt::join(words, ","));
}

std::optional<std::string> read_selector(std::string_view text, Fault& fault) {
  if (text == "all") return std::nullopt;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find(',', begin), text.size());
    if (auto wrong = read_condition(text.substr(begin, end - begin), fault)) return wrong;
    begin = end + 1;
  }
  return std::nullopt;
}

std::string complaint_about_selector(const Fault& fault, const FaultScene& /*scene*/) {
  const PacketSelector& packets = fault.packets;
  const bool is_of_connections = has_value(fault, "connections");
  const bool needs_tcp = is_of_connections || has_value(fault, "reset");
  if (needs_tcp && packets.protocol.value_or(PacketProtocol::tcp) != PacketProtocol::tcp)
    return "only TCP has connections and resets; use `tcp`, or `drop` or `refuse` these packets";
  if (is_of_connections && (packets.above_bytes != 0 || packets.below_bytes != 0))
    return "a connection has no size; remove `size`, or select `packets`";
  if (packets.below_bytes != 0 && packets.below_bytes <= packets.above_bytes + 1)
    return "no packet has a size within these limits; raise `size<`";
  const bool is_of_flow = packets.port != 0 || fault.pick != 0 || packets.idle.count() != 0;
  if (packets.protocol == PacketProtocol::icmp && is_of_flow)
    return "ICMP has no ports and no flows; remove `port` and `idle`";
  return {};
}

void settle_port(Fault& fault, const World& world) {
  if (fault.pick == 0) return;
  std::set<std::uint16_t> ports;
  for (const HostId host : fault.subjects) {
    for (const std::uint16_t port : world.service_ports(host)) ports.insert(port);
  }
  if (ports.empty()) return;
  const auto index = static_cast<std::ptrdiff_t>((fault.pick - 1) % ports.size());
  fault.packets.port = *std::next(ports.begin(), index);
  fault.pick = 0;
}

}  // namespace piccolo
