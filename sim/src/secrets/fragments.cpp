#include "secrets/fragments.hpp"

#include <algorithm>
#include <unordered_map>

#include "secrets/secret_texts.hpp"
#include "secrets/spelling.hpp"

namespace piccolo::sim {
namespace {

constexpr std::size_t fragment_bytes_min = 12;

struct FragmentPlace {
  const SecretText* text;
  std::size_t offset;
};

std::unordered_map<std::string_view, FragmentPlace>& fragment_places() {
  static std::unordered_map<std::string_view, FragmentPlace> places;
  return places;
}

bool can_be_fragment(std::string_view text) {
  return text.size() == fragment_bytes_min && std::ranges::all_of(text, is_letter_or_digit) &&
         !is_word_or_number(text);
}

}  // namespace

void index_fragments(std::span<const SecretText> texts) {
  fragment_places().clear();
  for (const SecretText& each : texts) {
    if (each.kind == SecretText::Kind::argument) continue;
    for (std::size_t at = 0; at < each.text.size(); ++at) {
      const auto fragment = std::string_view(each.text).substr(at, fragment_bytes_min);
      if (can_be_fragment(fragment)) fragment_places().try_emplace(fragment, &each, at);
    }
  }
}

std::optional<SecretMatch> fragment_at(std::string_view text, std::size_t at,
                                       std::size_t earliest) {
  const std::string_view start = text.substr(at, fragment_bytes_min);
  if (fragment_places().empty() || !can_be_fragment(start)) return std::nullopt;
  const auto found = fragment_places().find(start);
  if (found == fragment_places().end()) return std::nullopt;
  const std::string& whole = found->second.text->text;
  // These characters can belong to the syntax around it.
  const auto continues = [](char in_text, char in_secret) {
    return in_text == in_secret && !std::string_view("\"\\\n").contains(in_text);
  };
  SecretMatch match{at, at, found->second.text};
  for (std::size_t offset = found->second.offset;
       offset > 0 && match.begin > earliest && continues(text[match.begin - 1], whole[offset - 1]);
       --offset)
    --match.begin;
  for (std::size_t offset = found->second.offset;
       offset < whole.size() && match.end < text.size() &&
       continues(text[match.end], whole[offset]);
       ++offset)
    ++match.end;
  return match;
}

}  // namespace piccolo::sim
