#include "check/transaction_reads.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "check/transaction_text.hpp"
#include "piccolo/config/printable.hpp"

namespace piccolo::sim::list_append {
namespace {

// Sets `order` to the appends that the read saw, unless one of its values cannot be there.
std::optional<Anomaly> resolve_values(const Index& index, const Key& key, StepId read,
                                      std::vector<std::uint32_t>& order) {
  const std::vector<std::string>& list = index.step(read).list;
  std::vector<bool> seen(key.appends.size());
  for (std::size_t position = 0; position < list.size(); ++position) {
    const auto reason = [&](std::string_view problem) {
      return fmt::format("{}, but {} {}", read_text(index, read, position),
                         printable(list[position]), problem);
    };
    const auto entry = key.append_of_value.find(list[position]);
    if (entry == key.append_of_value.end())
      return report(index, "garbage-read", "a read has a value that was never appended", {read},
                    reason("was never appended to it"));
    const StepId append = key.appends[entry->second].id;
    if (seen[entry->second])
      return report(index, "duplicate-element", "a read has a value twice", {append, read},
                    reason("was appended only once"));
    if (index.history[append.transaction].outcome == ListTransaction::Outcome::aborted)
      return report(index, "G1a", "a read has an append of an aborted transaction", {append, read},
                    reason(fmt::format("is from {}, which aborted", name_text(index, append))));
    seen[entry->second] = true;
    order.push_back(entry->second);
  }
  return std::nullopt;
}

std::optional<Anomaly> check_prefixes(const Index& index, const Key& key) {
  for (const Read& read : key.reads) {
    const std::vector<std::string>& list = index.step(read.id).list;
    const auto differs = std::ranges::mismatch(list, index.step(key.longest_read).list).in1;
    if (differs == list.end()) continue;
    // A value that cannot be there, such as an aborted one, is the more exact diagnosis.
    std::vector<std::uint32_t> order;
    if (auto anomaly = resolve_values(index, key, read.id, order)) return anomaly;
    const auto position = static_cast<std::size_t>(differs - list.begin());
    return report(index, "incompatible-order", "two reads disagree on the order of appends",
                  {read.id, key.longest_read},
                  fmt::format("{}, but {}: neither is a prefix of the other",
                              read_text(index, read.id, position),
                              read_text(index, key.longest_read, position)));
  }
  return std::nullopt;
}

// The appends of one transaction must be in the order of its steps, with none left out.
std::optional<Anomaly> check_step_order(const Index& index, const Key& key) {
  for (const std::uint32_t append : key.order) {
    const Append& later = key.appends[append];
    if (append == 0 || !key.appended_by(append - 1, later.id.transaction)) continue;
    const Append& earlier = key.appends[append - 1];
    if (earlier.position < later.position) continue;
    return report(
        index, "incompatible-order",
        "a read has an append without the transaction's previous append before it",
        {later.id, key.longest_read},
        fmt::format("{}, but {} appended {} before {}",
                    read_text(index, key.longest_read, later.position), name_text(index, later.id),
                    appended_text(index, earlier.id), appended_text(index, later.id)));
  }
  return std::nullopt;
}

// A read must end with its transaction's earlier appends, and must not have its later ones.
std::optional<Anomaly> check_own_appends(const Index& index, const Key& key, const Read& read) {
  const std::size_t size = index.step(read.id).list.size();
  for (std::uint32_t own = 0; own < read.own_count; ++own) {
    const Append& append = key.appends[read.own_first + own];
    if (append.position != no_index && append.position + read.own_count - own == size) continue;
    const StepId last = key.appends[read.own_first + read.own_count - 1].id;
    const std::string values =
        read.own_count == 1 ? appended_text(index, last)
                            : fmt::format("the values from {} to {}",
                                          appended_text(index, key.appends[read.own_first].id),
                                          appended_text(index, last));
    return report(index, "internal", "a read does not end with its transaction's own appends",
                  {read.id},
                  fmt::format("{} after it appended {}", read_text(index, read.id), values));
  }
  const std::uint32_t next = read.own_first + read.own_count;
  if (!key.appended_by(next, read.id.transaction) || key.appends[next].position >= size)
    return std::nullopt;
  return report(
      index, "internal", "a read has a value that its transaction appends later", {read.id},
      fmt::format("{} before it appended {}", read_text(index, read.id, key.appends[next].position),
                  appended_text(index, key.appends[next].id)));
}

std::optional<Anomaly> check_intermediate(const Index& index, const Key& key, const Read& read) {
  const std::size_t size = index.step(read.id).list.size();
  if (size == 0 || read.own_count > 0) return std::nullopt;
  const std::uint32_t last = key.order[size - 1];
  const StepId append = key.appends[last].id;
  if (!key.appended_by(last + 1, append.transaction)) return std::nullopt;
  return report(
      index, "G1b", "a read has only some of a transaction's appends to a key", {append, read.id},
      fmt::format("{}, but {} appended {} after {}", read_text(index, read.id),
                  name_text(index, append), appended_text(index, key.appends[last + 1].id),
                  appended_text(index, append)));
}

std::optional<Anomaly> check_repeatable(const Index& index, const Key& key) {
  const auto from_others = [&](const Read& read) {
    return index.step(read.id).list.size() - read.own_count;
  };
  for (std::size_t next = 1; next < key.reads.size(); ++next) {
    const Read& first = key.reads[next - 1];
    const Read& second = key.reads[next];
    if (first.id.transaction != second.id.transaction || from_others(first) == from_others(second))
      continue;
    return report(
        index, "internal", "a read is not repeatable within its transaction", {first.id, second.id},
        fmt::format("{}, and then {}", read_text(index, first.id), read_text(index, second.id)));
  }
  return std::nullopt;
}

// If no read saw either append, the graph has no ww between them. Both orders give a G-single.
std::optional<Anomaly> check_lost_update(const Index& index, const Key& key) {
  const Read* first = nullptr;
  for (const Read& read : key.reads) {
    if (read.own_count > 0 || index.step(read.id).list.size() < key.order.size() ||
        !key.appended_by(read.own_first, read.id.transaction))
      continue;
    if (first == nullptr) first = &read;
    if (first->id.transaction == read.id.transaction) continue;
    return report(index, "lost-update", "two transactions read the same list and appended to it",
                  {first->id, read.id},
                  fmt::format("{} and appended {}, and {} and appended {}: neither saw the other",
                              read_text(index, first->id),
                              appended_text(index, key.appends[first->own_first].id),
                              read_text(index, read.id),
                              appended_text(index, key.appends[read.own_first].id)));
  }
  return std::nullopt;
}

}  // namespace

std::optional<Anomaly> order_appends(Index& index) {
  for (Key& key : index.keys) {
    if (key.reads.empty()) continue;
    if (auto anomaly = resolve_values(index, key, key.longest_read, key.order)) return anomaly;
    for (std::uint32_t position = 0; position < key.order.size(); ++position) {
      Append& append = key.appends[key.order[position]];
      append.position = position;
      index.committed[append.id.transaction] = true;
    }
    if (auto anomaly = check_prefixes(index, key)) return anomaly;
    if (auto anomaly = check_step_order(index, key)) return anomaly;
  }
  return std::nullopt;
}

std::optional<Anomaly> check_reads(const Index& index, Isolation isolation) {
  for (const Key& key : index.keys) {
    for (const Read& read : key.reads) {
      if (auto anomaly = check_own_appends(index, key, read)) return anomaly;
      if (auto anomaly = check_intermediate(index, key, read)) return anomaly;
    }
  }
  if (isolation == Isolation::read_committed) return std::nullopt;
  for (const Key& key : index.keys) {
    if (auto anomaly = check_repeatable(index, key)) return anomaly;
    if (auto anomaly = check_lost_update(index, key)) return anomaly;
  }
  return std::nullopt;
}

}  // namespace piccolo::sim::list_append
