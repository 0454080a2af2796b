#pragma once

// `PeerTable`, which the node shares with each set of peers.

#include "piccolo/core/detail/peer_table.hpp"
