#pragma once

// Files of variables have settings beside their secrets. These functions recognise the form of one.

#include <string_view>

#include "secrets/secrets.hpp"

namespace piccolo::sim {

// A variable of the login or the locale, such as `USER` or `TZ`.
bool is_standard_variable(const SecretSource& source);

// `db:7000`, `http://db/orders` or a list of them, without credentials. Each host is this machine,
// or a line of `names`.
bool is_simulated_address(std::string_view text, std::string_view names);

// It is not declared, its name is not that of a password, and its value is a word, a number, a name
// such as `shop_db`, or an address without credentials.
bool looks_like_setting(const Secret& secret);
// The same, but a variable of a file may also have several words, as in `Order-events v2`.
bool may_name_check(const Secret& secret);

}  // namespace piccolo::sim
