// Deprecated members of `LinkModel`. Included in its definition.

[[deprecated("use restore")]] void mend() noexcept { restore(); }
[[deprecated("use add({.delay = extra})")]] void add_delay(Duration extra) noexcept {
  add({.delay = extra});
}
[[deprecated("use remove({.delay = extra})")]] void remove_delay(Duration extra) noexcept {
  remove({.delay = extra});
}
[[deprecated("use add({.loss_ppm = ppm})")]] void add_loss(std::uint32_t ppm) noexcept {
  add({.loss_ppm = ppm});
}
[[deprecated("use remove({.loss_ppm = ppm})")]] void remove_loss(std::uint32_t ppm) noexcept {
  remove({.loss_ppm = ppm});
}
[[deprecated("use add({.duplicate_ppm = ppm})")]] void add_duplication(std::uint32_t ppm) noexcept {
  add({.duplicate_ppm = ppm});
}
[[deprecated("use remove({.duplicate_ppm = ppm})")]] void remove_duplication(
    std::uint32_t ppm) noexcept {
  remove({.duplicate_ppm = ppm});
}
[[deprecated("use add({.reorder_ppm = ppm, .reorder_by = by})")]] void add_reordering(
    std::uint32_t ppm, Duration by) noexcept {
  add({.reorder_ppm = ppm, .reorder_by = by});
}
[[deprecated("use remove({.reorder_ppm = ppm, .reorder_by = by})")]] void remove_reordering(
    std::uint32_t ppm, Duration by) noexcept {
  remove({.reorder_ppm = ppm, .reorder_by = by});
}
