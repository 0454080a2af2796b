#pragma once

// A bank as a state machine. The library replicates it, so nothing here is about consensus, files
// or retries.

#include <array>
#include <cstdint>
#include <map>
#include <tuple>

#include "piccolo/replication.hpp"

// A command changes the state. This one replies whether there was enough money.
struct Transfer {
  static constexpr std::string_view name = "Transfer";
  using Reply = bool;
  std::uint64_t from = 0, to = 0, amount = 0;
  static constexpr std::array field_names{"from", "to", "amount"};
  auto fields() { return std::tie(from, to, amount); }
};

// A query only reads the state.
struct Balance {
  static constexpr std::string_view name = "Balance";
  using Reply = std::uint64_t;
  std::uint64_t account = 0;
  static constexpr std::array field_names{"account"};
  auto fields() { return std::tie(account); }
};

struct Bank {
  static constexpr std::string_view name = "Bank";
  using Commands = std::tuple<Transfer>;
  using Queries = std::tuple<Balance>;

  std::map<std::uint64_t, std::uint64_t> accounts{{0, 1000}};
  auto fields() { return std::tie(accounts); }  // what a snapshot contains
  bool operator==(const Bank&) const = default;

  bool apply(const Transfer& transfer) {
    if (query(Balance{transfer.from}) < transfer.amount) return false;
    accounts[transfer.from] -= transfer.amount;
    accounts[transfer.to] += transfer.amount;
    return true;
  }

  std::uint64_t query(const Balance& balance) const {
    return accounts.contains(balance.account) ? accounts.at(balance.account) : 0;
  }
};
