#pragma once

// The times in the arguments of SET, GETEX and the EXPIRE family.

#include <cstdint>
#include <optional>
#include <string_view>

#include "keyspace/call.hpp"
#include "keyspace/entry.hpp"
#include "piccolo/node/store/commands.hpp"

namespace piccolo::store {

// EX, PX, EXAT or PXAT; otherwise `none`.
TimeForm time_form_of(std::string_view option) noexcept;

constexpr bool is_absolute(TimeForm form) noexcept {
  return form == TimeForm::exat || form == TimeForm::pxat;
}

// These return nothing after they have replied with an error.
std::optional<Expiry> parse_expiry(const Call& call, TimeForm form, std::string_view text);
std::optional<Expiry> parse_positive_expiry(const Call& call, TimeForm form, std::string_view text);

// Gives an existing key a deadline, or deletes it if that is not in the future.
void expire_key(const Call& call, std::string_view key, const Expiry& expiry);

}  // namespace piccolo::store
