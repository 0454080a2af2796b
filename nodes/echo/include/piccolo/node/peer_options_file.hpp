#pragma once

// This header is kept for compatibility. New programs include <piccolo/config.hpp>, and link
// piccolo::config instead of the echo node.

#include "piccolo/config/peer_options.hpp"
#include "piccolo/node/config.hpp"
