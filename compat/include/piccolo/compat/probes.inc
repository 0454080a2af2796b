// Deprecated members of `Probes`. Included in its definition.

[[deprecated("use reached")]] void sometimes(std::string_view name) const noexcept {
  reached(name);
}
