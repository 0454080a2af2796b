#pragma once

// Builds a request from the words of a command line, one for each field.

#include <charconv>
#include <chrono>
#include <concepts>
#include <expected>
#include <limits>
#include <span>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>

#include "piccolo/core/time.hpp"
#include "piccolo/rpc/codec.hpp"

namespace piccolo::replication::detail {

// Returns what the word should have been, or an empty string if it is valid.
template <class T>
std::string parse_word(const std::string& word, T& field) {
  if constexpr (std::same_as<T, std::string>) {
    field = word;
    return {};
  } else if constexpr (std::same_as<T, bool>) {
    field = word == "true";
    return field || word == "false" ? "" : "`true` or `false`";
  } else if constexpr (std::is_enum_v<T>) {
    std::underlying_type_t<T> number{};
    std::string wanted = detail::parse_word(word, number);
    field = static_cast<T>(number);
    return wanted;
  } else if constexpr (rpc::detail::is_a<T, std::chrono::duration>) {
    const Result<Duration> time = parse_duration(word);
    if (time) field = std::chrono::duration_cast<T>(*time);
    return time && field == *time ? "" : "a time that fits the field, with a unit such as 30s";
  } else if constexpr (requires { std::from_chars(word.data(), word.data(), field); }) {
    const char* const end = word.data() + word.size();
    const auto [stop, error] = std::from_chars(word.data(), end, field);
    bool is_number = error == std::errc() && stop == end;
    if constexpr (std::floating_point<T>) {  // `nan` and `inf` are not
      using Limits = std::numeric_limits<T>;
      is_number = is_number && field >= Limits::lowest() && field <= Limits::max();
    }
    return is_number ? "" : "a number that fits the field";
  } else {
    return "a value that only a `replication::Client` can send";
  }
}

template <class R>
std::expected<std::string, std::string> from_words(std::span<const std::string> words) {
  R request{};
  if constexpr (rpc::detail::HasFields<R>) {
    auto fields = rpc::detail::fields_of(request);
    constexpr std::size_t count = std::tuple_size_v<decltype(fields)>;
    if (words.size() != count) {
      return std::unexpected("needs " + std::to_string(count) +
                             " values, one for each field, but got " +
                             std::to_string(words.size()));
    }
    std::string problem;
    std::size_t next = 0;
    [[maybe_unused]] const auto parse = [&](auto& field) {
      const std::string& word = words[next++];
      const std::string wanted = detail::parse_word(word, field);
      if (!wanted.empty() && problem.empty())
        problem = "got `" + word + "` as value " + std::to_string(next) + ", but needs " + wanted;
    };
    std::apply([&](auto&... each) { (parse(each), ...); }, fields);
    if (!problem.empty()) return std::unexpected(problem);
    return rpc::Codec<R>::encode(request);
  } else {
    return std::unexpected("has its own codec, so only a `replication::Client` can send it");
  }
}

}  // namespace piccolo::replication::detail
