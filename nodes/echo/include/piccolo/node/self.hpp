#pragma once

// `Self`, which the node shares with each set of peers.

#include "piccolo/core/detail/self.hpp"
