// Deprecated members of `PriorityChanges`. Included in its definition.

[[deprecated("use count_decision")]] void decide() noexcept { count_decision(); }
[[deprecated("use take_due_change")]] std::optional<std::uint64_t> strike() noexcept {
  return take_due_change();
}
