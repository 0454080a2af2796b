// Deprecated members of `Executor`. Included in its definition.

[[deprecated("use starvation_limit")]] static constexpr std::uint64_t patience = starvation_limit;
[[deprecated("use queue_next_resumption")]] void stay_in_line() noexcept {
  queue_next_resumption();
}
