#include "trace/follow/value_forms.hpp"

#include <algorithm>
#include <utility>

#include "secrets/byte_encodings.hpp"
#include "trace/follow/occurrences.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::sim {
namespace {

constexpr std::size_t group_characters = 4;  // they encode whole bytes

// The characters that depend on the bytes before the value.
std::size_t shifted_characters(std::size_t shift, unsigned bits) {
  return (shift * bits_of_byte + bits - 1) / bits;
}

}  // namespace

ValueForms::ValueForms(std::string value) : value_(std::move(value)), forms_{{value_}} {
  constexpr std::size_t uuid_bytes = 16;
  constexpr std::size_t encoded_bytes_min = 4;  // fewer would occur by chance
  std::string digits = value_;
  std::erase(digits, '-');
  if (std::string bytes = decoded_bytes(digits, bits_of_hex);
      digits.size() == 2 * uuid_bytes && bytes.size() == uuid_bytes)
    add({std::move(bytes)});
  if (value_.size() < encoded_bytes_min) return;
  for (const std::string_view alphabet : {base64_alphabet, base64url_alphabet}) {
    for (std::size_t shift = 0; shift < 3; ++shift) {
      const std::string text =
          encoded_bytes(std::string(shift, '\0') + value_, alphabet, bits_of_base64);
      add({text.substr(shifted_characters(shift, bits_of_base64)), "in base64", bits_of_base64,
           shift});
    }
  }
  for (const std::string_view alphabet : {lower_hex_alphabet, upper_hex_alphabet})
    add({encoded_bytes(value_, alphabet, bits_of_hex), "in hexadecimal", bits_of_hex});
}

void ValueForms::add(Form form) {
  if (std::ranges::count(forms_, form.text, &Form::text) == 0) forms_.push_back(std::move(form));
}

// The text of a form lacks the first and last bits of the value, and says nothing about its
// neighbours. The group before it may not be encoded at all, so it only counts if it gives text.
bool ValueForms::decodes_to_value(const Form& form, std::string_view data, std::size_t at) const {
  const std::size_t skipped = shifted_characters(form.shift, form.bits);
  if (at < skipped) return false;
  const std::size_t begin = at - skipped;
  std::string bytes;
  if (begin >= group_characters)
    bytes = decoded_bytes(data.substr(begin - group_characters, group_characters), form.bits);
  if (bytes.size() < group_characters * form.bits / bits_of_byte || !traffic::is_text(bytes))
    bytes.clear();
  const std::size_t place = bytes.size() + form.shift;
  bytes +=
      decoded_bytes(data.substr(begin, skipped + form.text.size() + group_characters), form.bits);
  return find_value(bytes, value_, !traffic::is_text(bytes, true), place) == place;
}

void ValueForms::for_each(std::string_view data, bool is_binary, std::size_t known,
                          const std::function<bool(const Sighting&)>& visit) const {
  for (const Form& form : forms_) {
    const auto next = [&](std::size_t from) {
      return form.bits == 0 ? find_value(data, form.text, is_binary, from)
                            : data.find(form.text, from);
    };
    for (std::size_t at = next(known - std::min(known, form.text.size() - 1));
         at != std::string_view::npos; at = next(at + 1)) {
      if (form.bits != 0 && !decodes_to_value(form, data, at)) continue;
      if (!visit({at, form.text.size(), form.encoding})) return;
    }
  }
}

std::optional<ValueForms::Sighting> ValueForms::find(std::string_view data, bool is_binary,
                                                     std::size_t known) const {
  std::optional<Sighting> first;
  for_each(data, is_binary, known, [&first](const Sighting& each) {
    first = each;
    return false;
  });
  return first;
}

bool ValueForms::may_be_in(std::string_view data) const {
  return std::ranges::any_of(forms_, [data](const Form& form) { return data.contains(form.text); });
}

std::size_t ValueForms::margin() const noexcept { return 2 * (value_.size() + group_characters); }

}  // namespace piccolo::sim
