#include "piccolo/net_sim/faults.hpp"

#include <algorithm>
#include <utility>

#include "world_impl.hpp"

namespace piccolo {
namespace {

#define PICCOLO_NAME(kind, name) std::string_view(name),
constexpr std::array<std::string_view, fault_kinds> kind_names{PICCOLO_FAULT_KINDS(PICCOLO_NAME)};
#undef PICCOLO_NAME

}  // namespace

std::string_view fault_kind_name(FaultKind kind) noexcept {
  return kind_names[static_cast<std::size_t>(kind)];
}

std::optional<FaultKind> parse_fault_kind(std::string_view name) noexcept {
  if (name == "kill") return FaultKind::crash;
  const auto* const found = std::find(kind_names.begin(), kind_names.end(), name);
  if (found == kind_names.end()) return std::nullopt;
  return static_cast<FaultKind>(found - kind_names.begin());
}

InjectedFault::InjectedFault(std::weak_ptr<WorldImpl> world, std::function<void()> heal) noexcept
    : world_(std::move(world)), heal_(std::move(heal)) {}

InjectedFault& InjectedFault::operator=(InjectedFault&& other) noexcept {
  InjectedFault before = std::move(*this);
  world_ = std::move(other.world_);
  heal_ = std::move(other.heal_);
  return *this;
}

// NOLINTNEXTLINE(bugprone-exception-escape): only memory can run out, which ends the process
void InjectedFault::heal() noexcept {
  // `lock` returns null as soon as the world's destructor has begun.
  const std::shared_ptr<WorldImpl> world = std::exchange(world_, {}).lock();
  // Moved out, because a program that holds this handle may end now.
  const std::function<void()> heal = std::exchange(heal_, nullptr);
  if (world != nullptr && !world->programs_ended) heal();
}

void InjectedFault::heal_at(TimePoint when) {
  const std::shared_ptr<WorldImpl> world = world_.lock();
  if (world == nullptr) return;
  world->at_since_origin(
      when, [fault = std::make_shared<InjectedFault>(std::move(*this))] { fault->heal(); });
}

}  // namespace piccolo
