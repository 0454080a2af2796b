#pragma once

// A stable sort that computes each key only once, and returns its result.

#include <algorithm>
#include <cstddef>
#include <functional>
#include <type_traits>
#include <utility>
#include <vector>

namespace piccolo {

// Items with equal keys keep their order.
template <typename Item, typename KeyOf>
std::vector<Item> stably_sorted(std::vector<Item> items, KeyOf key_of) {
  using Key = std::remove_cvref_t<std::invoke_result_t<KeyOf, const Item&>>;
  std::vector<std::pair<Key, std::size_t>> order;
  order.reserve(items.size());
  for (const Item& item : items) order.emplace_back(std::invoke(key_of, item), order.size());
  std::sort(order.begin(), order.end());
  std::vector<Item> sorted;
  sorted.reserve(items.size());
  for (const auto& [key, index] : order) sorted.push_back(std::move(items[index]));
  return sorted;
}

}  // namespace piccolo
