#include "check/transaction_index.hpp"

#include <fmt/format.h>

#include <stdexcept>

#include "piccolo/config/printable.hpp"

namespace piccolo::sim::list_append {
namespace {

void index_append(const Index& index, Key& key, StepId id) {
  const ListTransaction::Step& step = index.step(id);
  const auto [entry, added] =
      key.append_of_value.try_emplace(step.value, static_cast<std::uint32_t>(key.appends.size()));
  if (!added) {
    const std::uint32_t first = key.appends[entry->second].id.transaction;
    throw std::invalid_argument(fmt::format(
        "{} is appended to {} twice, by {} and by {}", printable(step.value), printable(step.key),
        printable(index.history[first].name), printable(index.history[id.transaction].name)));
  }
  key.appends.push_back({.id = id});
}

void index_read(const Index& index, Key& key, StepId id) {
  if (key.reads.empty() || index.step(id).list.size() > index.step(key.longest_read).list.size())
    key.longest_read = id;
  const auto end = static_cast<std::uint32_t>(key.appends.size());
  std::uint32_t first = end;
  if (!key.reads.empty() && key.reads.back().id.transaction == id.transaction)
    first = key.reads.back().own_first;
  while (first > 0 && key.appended_by(first - 1, id.transaction)) --first;
  key.reads.push_back({.id = id, .own_first = first, .own_count = end - first});
}

}  // namespace

Index::Index(std::span<const ListTransaction> transactions)
    : history(transactions), committed(transactions.size()) {
  for (std::uint32_t transaction = 0; transaction < history.size(); ++transaction) {
    committed[transaction] = history[transaction].outcome == ListTransaction::Outcome::committed;
    for (StepId id{transaction, 0}; id.step < history[transaction].steps.size(); ++id.step) {
      const auto [entry, added] = key_of_name.try_emplace(step(id).key, keys.size());
      if (added) keys.emplace_back();
      Key& key = keys[entry->second];
      if (step(id).kind == ListTransaction::Step::Kind::append)
        index_append(*this, key, id);
      else if (committed[transaction])
        index_read(*this, key, id);
    }
  }
}

}  // namespace piccolo::sim::list_append
