#pragma once

// The inventory of a warehouse. An order reserves units of a product until it is shipped or
// cancelled. Snapshots are written in slices from a copy, so commands need not wait for them.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <tuple>

#include "piccolo/replication/world.hpp"
#include "piccolo/rpc/codec.hpp"
#include "planted.hpp"

namespace inventory {

// Adds units of a product, and replies with the number in stock.
struct Receive {
  static constexpr std::string_view name = "Receive";
  using Reply = std::uint64_t;
  std::uint64_t product = 0, units = 0;
  auto fields() { return std::tie(product, units); }
};

// Opens an order. It fails if the order is already open, or if too few units are available.
struct Reserve {
  static constexpr std::string_view name = "Reserve";
  using Reply = bool;
  std::uint64_t order = 0, product = 0, units = 0;
  auto fields() { return std::tie(order, product, units); }
  bool operator==(const Reserve&) const = default;
};

// Ships or cancels an order, and replies whether it was open.
struct Close {
  static constexpr std::string_view name = "Close";
  using Reply = bool;
  std::uint64_t order = 0;
  bool ship = false;
  auto fields() { return std::tie(order, ship); }
};

// Writes off all units of a product. It fails if the product is unknown or has open orders.
struct Retire {
  static constexpr std::string_view name = "Retire";
  using Reply = bool;
  std::uint64_t product = 0;
  auto fields() { return std::tie(product); }
};

// Asks how many units of a product can still be reserved.
struct Available {
  static constexpr std::string_view name = "Available";
  using Reply = std::uint64_t;
  std::uint64_t product = 0;
  auto fields() { return std::tie(product); }
};

using Units = std::map<std::uint64_t, std::uint64_t>;

struct Slice {
  static constexpr std::size_t max_rows = 4;
  Units stock;
  std::map<std::uint64_t, Reserve> orders;
  auto fields() { return std::tie(stock, orders); }
};

struct Inventory {
  static constexpr std::string_view name = "Inventory";
  static constexpr bool applies_during_snapshot = true;
  using Commands = std::tuple<Receive, Reserve, Close, Retire>;
  using Queries = std::tuple<Available>;

  Units stock;
  std::map<std::uint64_t, Reserve> orders;
  mutable Units reserved;  // Sums the open orders by product. Snapshots leave it out.
  bool operator==(const Inventory&) const = default;

  std::uint64_t apply(const Receive& receive) { return stock[receive.product] += receive.units; }

  bool apply(const Reserve& reserve) {
    if (reserve.units == 0 || orders.contains(reserve.order)) return false;
    if (available(reserve.product) < reserve.units) return false;
    orders[reserve.order] = reserve;
    reserved[reserve.product] += reserve.units;
    return true;
  }

  bool apply(const Close& close) {
    const auto entry = orders.extract(close.order);
    if (entry.empty()) return false;
    const Reserve& order = entry.mapped();
    if (close.ship) stock[order.product] -= order.units;
    reserved[order.product] -= order.units;
    if (reserved[order.product] == 0) reserved.erase(order.product);
    return true;
  }

  bool apply(const Retire& retire) {
    return !reserved.contains(retire.product) && stock.erase(retire.product) == 1;
  }

  std::uint64_t query(const Available& request) const {
    if (is_planted("query-inserts-entry") && stock.contains(request.product))
      return stock.at(request.product) - reserved[request.product];
    return available(request.product);
  }

  std::uint64_t available(std::uint64_t product) const {
    if (!stock.contains(product)) return 0;
    return stock.at(product) - (reserved.contains(product) ? reserved.at(product) : 0);
  }

  auto snapshot() const {
    return [this, copy = std::make_shared<const Inventory>(*this), next_product = std::uint64_t{0},
            next_order = std::uint64_t{0}]() mutable {
      const Inventory& source = is_planted("snapshot-reads-live-state") ? *this : *copy;
      Slice slice;
      fill(slice.stock, source.stock, next_product);
      fill(slice.orders, source.orders, next_order);
      if (slice.stock.empty() && slice.orders.empty()) return std::string();
      return piccolo::rpc::Codec<Slice>::encode(slice);
    };
  }

  void restore(std::string_view bytes) {
    Slice slice = piccolo::rpc::Codec<Slice>::decode(bytes).value();
    Units sums;
    for (const auto& [id, order] : slice.orders) sums[order.product] += order.units;
    if (is_planted("index-rebuilt-per-slice")) {
      reserved.merge(sums);
    } else {
      for (const auto& [product, units] : sums) reserved[product] += units;
    }
    stock.merge(slice.stock);
    orders.merge(slice.orders);
  }

  // Copies the next rows of a table, and moves the cursor past them. Keys must be below 2^64 - 1.
  template <class Table>
  static void fill(Table& rows, const Table& table, std::uint64_t& cursor) {
    for (auto row = table.lower_bound(cursor); row != table.end() && rows.size() < Slice::max_rows;
         ++row) {
      rows.insert(*row);
      cursor = row->first + 1;
    }
  }
};

inline piccolo::replication::Request<Inventory> workload(piccolo::Draws& draws) {
  const std::uint64_t product = draws.below(6);
  if (draws.chance(1, 4)) return Available{product};
  if (draws.chance(1, 15)) return Retire{product};
  if (draws.chance(1, 4)) return Receive{product, 1 + draws.below(20)};
  if (draws.chance(2, 5)) return Close{draws.below(12), draws.chance(3, 4)};
  return Reserve{draws.below(12), product, 1 + draws.below(8)};
}

inline std::string invariant(const Inventory& state) {
  Units promised;
  for (const auto& [id, order] : state.orders) promised[order.product] += order.units;
  for (const auto& [product, units] : promised)
    if (!state.stock.contains(product) || state.stock.at(product) < units)
      return "the open orders need more units than are in stock";
  return {};
}

}  // namespace inventory
