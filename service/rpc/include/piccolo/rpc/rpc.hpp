#pragma once

// Typed requests and replies between nodes: docs/guide/rpc.md. It is the library piccolo::rpc.
//
//   struct Put {
//     static constexpr std::string_view name = "Put";
//     using Reply = std::uint64_t;
//     std::string key, value;
//     auto fields() { return std::tie(key, value); }
//   };

#include "piccolo/rpc/codec.hpp"
#include "piccolo/rpc/error.hpp"
#include "piccolo/rpc/options.hpp"
#include "piccolo/rpc/peer.hpp"
#include "piccolo/rpc/server.hpp"
