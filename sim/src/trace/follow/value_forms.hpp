#pragma once

// Finds a value as text, in base64, in hexadecimal, and as the bytes of a UUID.

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace piccolo::sim {

class ValueForms {
 public:
  struct Sighting {
    std::size_t at = 0;
    std::size_t size = 0;
    std::string_view encoding;  // "in base64"; mostly empty
  };

  explicit ValueForms(std::string value);

  // Calls `visit` for the sightings that end after the first `known` bytes, until it returns false.
  // `is_binary` is as for `find_value`.
  void for_each(std::string_view data, bool is_binary, std::size_t known,
                const std::function<bool(const Sighting&)>& visit) const;
  std::optional<Sighting> find(std::string_view data, bool is_binary, std::size_t known = 0) const;
  // Whether a form occurs in any context. It is cheaper than finding out if the data is binary.
  bool may_be_in(std::string_view data) const;
  // So many bytes around a part of the data decide whether a sighting overlaps it.
  std::size_t margin() const noexcept;

 private:
  struct Form {
    std::string text;
    std::string_view encoding = {};
    unsigned bits = 0;      // of each character, if it is encoded
    std::size_t shift = 0;  // bytes before the value in its first group of characters
  };

  void add(Form form);
  bool decodes_to_value(const Form& form, std::string_view data, std::size_t at) const;

  std::string value_;
  std::vector<Form> forms_;
};

}  // namespace piccolo::sim
