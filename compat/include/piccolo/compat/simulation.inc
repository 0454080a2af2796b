// Deprecated members of `Simulation`. Included in its definition.

[[deprecated("use is_logging")]] bool is_told() const noexcept { return is_logging(); }
