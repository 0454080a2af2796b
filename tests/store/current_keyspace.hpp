#pragma once

#include <initializer_list>
#include <string>
#include <string_view>

#include "piccolo/node/store/keyspace.hpp"

namespace piccolo::test {

// A keyspace of the newest data version.
struct CurrentKeyspace {
  explicit CurrentKeyspace(std::uint64_t seed = 0) : data(seed, store::replies_bytes_max, 4) {
    data.apply({});
  }

  static std::string request(std::initializer_list<std::string_view> words) {
    std::string bytes;
    store::append_request(bytes, words);
    return bytes;
  }

  std::string execute(std::string_view requests) {
    std::string text;
    store::Reply replies(text);
    data.execute(requests, replies);
    return text;
  }
  std::string ask(std::initializer_list<std::string_view> words) { return execute(request(words)); }
  std::string eval(std::string_view script) { return ask({"EVAL", script, "0"}); }

  store::Keyspace data;
};

}  // namespace piccolo::test
