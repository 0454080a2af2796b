#pragma once

// Beast's generator of WebSocket keys and masks. In a handler of a bridge, its key comes from
// `Env::random`, so a seed repeats. The stream cipher keeps peers from predicting it.

#include <array>
#include <cstdint>
#include <random>

#include "piccolo/asio/detail/boost.hpp"
#include "piccolo/asio/detail/loop.hpp"

namespace piccolo::bridge::detail {

using Masks = boost::beast::detail::chacha<20>;

template <class Source>
Masks masks_from(Source next) {
  std::array<std::uint32_t, 8> key{};
  for (std::uint32_t& word : key) word = next();
  return {key.data(), 0};
}

inline std::uint32_t next_mask() {
  Loop* const loop = Loop::current();
  if (loop == nullptr) {
    thread_local Masks of_thread = masks_from([] { return std::random_device()(); });
    return of_thread();
  }
  if (!loop->masks)
    loop->masks = masks_from([loop] { return loop->env.random.between(0U, UINT32_MAX); });
  return loop->masks();
}

}  // namespace piccolo::bridge::detail

inline boost::beast::websocket::detail::generator boost::beast::websocket::detail::make_prng(
    bool /*secure*/) {
  return &piccolo::bridge::detail::next_mask;
}
