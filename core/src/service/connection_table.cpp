#include "piccolo/node/connection_table.hpp"

#include <algorithm>
#include <array>

namespace piccolo {

Address ConnectionTable::source_of(const Address& from) {
  const Address canonical = from.canonical();
  if (canonical.is_v4()) return canonical;
  std::array<std::uint8_t, 16> network{};
  std::copy_n(canonical.bytes().begin(), 8, network.begin());
  return Address::v6_bytes(network);
}

ConnectionTable::Entry::Entry(ConnectionTable& table, const Address& from, Fiber& fiber)
    : table_(table) {
  Connections alone;
  alone.push_back(Connection{&fiber, ++table.uses_, false});
  self_ = alone.begin();
  source_ = table.sources_.try_emplace(source_of(from)).first;
  source_->second.splice(source_->second.end(), alone);
  ++table.entries_;
}

ConnectionTable::Entry::~Entry() {
  --table_.entries_;
  if (self_->leaving) {
    table_.leaving_.erase(self_);
    return;
  }
  source_->second.erase(self_);
  if (source_->second.empty()) table_.sources_.erase(source_);
}

void ConnectionTable::Entry::used() noexcept {
  if (self_->leaving) return;
  self_->used = ++table_.uses_;
  source_->second.splice(source_->second.end(), source_->second, self_);
}

std::optional<Address> ConnectionTable::make_room() noexcept {
  const auto source = std::ranges::max_element(sources_, [](const auto& one, const auto& other) {
    const Connections& a = one.second;
    const Connections& b = other.second;
    return a.size() != b.size() ? a.size() < b.size() : a.front().used > b.front().used;
  });
  if (source == sources_.end()) return std::nullopt;
  const Address from = source->first;
  Connection& idlest = source->second.front();
  idlest.leaving = true;
  leaving_.splice(leaving_.end(), source->second, source->second.begin());
  if (source->second.empty()) sources_.erase(source);
  idlest.fiber->request_cancel();
  return from;
}

}  // namespace piccolo
