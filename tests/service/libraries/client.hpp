#pragma once

// What each client library gives to main.cpp.

#include <functional>
#include <string>

#include "piccolo/core/env.hpp"

// Sends numbers to the server until it is canceled, and reports whether each came back right.
using Report = std::function<void(bool is_right)>;
piccolo::Task<void> run_client(piccolo::Env& env, piccolo::HostPort server, Report report);
