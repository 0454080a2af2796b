#pragma once

// A regular expression of the user, in Perl's syntax. A value that is cheap to copy.

#include <cstddef>
#include <expected>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace piccolo {

class Pattern {
 public:
  // The error is one line that says what is wrong.
  static std::expected<Pattern, std::string> parse(std::string_view text);

  const std::string& text() const noexcept;
  // Whether it matches a part of `subject`, byte by byte. Throws `std::runtime_error` if that needs
  // an excessive amount of backtracking.
  bool is_in(std::string_view subject) const;
  // The same, and gives the first match and then each group of it. Empty if there is no match.
  std::vector<std::string> groups_in(std::string_view subject) const;
  std::size_t group_count() const noexcept;

  bool operator==(const Pattern& other) const noexcept { return text() == other.text(); }

 private:
  struct Compiled;
  explicit Pattern(std::shared_ptr<const Compiled> compiled) : compiled_(std::move(compiled)) {}

  std::shared_ptr<const Compiled> compiled_;
};

}  // namespace piccolo
