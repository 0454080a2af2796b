#include "ordinary_lines.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "check_line.hpp"
#include "fail_line.hpp"
#include "piccolo/config/suggest.hpp"

namespace piccolo::programs {
namespace {

// Each list has a space before and after every word.
constexpr std::string_view assignment_operators = " = += -= << ||= &&= == != ";
constexpr std::string_view other_spellings =
    " @acknowledge @acknowledged @acks @called @entered @failure @have @leaving @left @returned "
    "@rising ";
// English words that are one edit away from a keyword.
constexpr std::string_view similar_words =
    " @all @as @asked @backed @cell @center @hash @inter @mail @packed @raises @react @tail @was ";
// Of Javadoc, JSDoc, Doxygen, YARD, CSS and Elixir.
constexpr std::string_view documentation_tags =
    " @alias @api @arg @author @brief @callback @charset @class @code @copyright @covers @date "
    "@default @depends @deprecated @description @details @doc @echo @example @exception @extends "
    "@file @function @group @impl @implements @import @include @keyframes @license @link @media "
    "@method @module @moduledoc @name @note @option @package @param @post @pre @property @raise "
    "@raises @requires @retval @see @since @spec @summary @tag @template @test @throw @throws "
    "@todo @tparam @type @typedef @use @var @version @warning @yield @yields ";

bool is_listed(std::string_view list, std::string_view word) {
  return word.size() < list.size() && list.contains(' ' + std::string(word) + ' ');
}

CheckRow::Ambiguity ambiguity_of(std::string_view word) noexcept {
  const CheckRow* const row = find_check_row(word);
  return row != nullptr ? row->ambiguity : CheckRow::Ambiguity::none;
}

bool has_digit(std::string_view text) noexcept {
  return text.find_first_of("0123456789") != std::string_view::npos;
}

// The `@` and the letters after it, in lower case.
std::string leading_word(std::string_view text) {
  std::string word = "@";
  for (const char c : text.substr(1, check_name_bytes_max)) {
    const char lower = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    if (lower < 'a' || lower > 'z') break;
    word += lower;
  }
  return word;
}

std::vector<std::string_view> first_three_fields(std::string_view text) {
  std::vector<std::string_view> fields;
  for (text = without_blanks(text); !text.empty() && fields.size() < 3;) {
    fields.push_back(text.substr(0, text.find_first_of(" \t\r")));
    text = without_blanks(text.substr(fields.back().size()));
  }
  return fields;
}

bool resembles_keyword(std::string_view word) {
  return is_listed(other_spellings, word) ||
         std::ranges::any_of(check_keywords(), [word](std::string_view each) {
           if (ambiguity_of(each) != CheckRow::Ambiguity::none) return false;
           return (word.size() > 3 && each.starts_with(word)) || edit_distance(word, each) <= 1;
         });
}

}  // namespace

LineIntent intent_of(std::string_view text, LineContext context) {
  using enum LineIntent;
  const std::string word = leading_word(text);
  const std::string_view rest = text.substr(word.size());
  const bool is_lower_case = text.starts_with(word);
  const bool is_whole_word = rest.empty() || rest.find_first_of(" \t\r") == 0;
  // `@acked: x` and `@call1` lack a space, but `@call(x)` and `@acked.setter` are code.
  if (!is_whole_word && rest.find_first_of(":,;0123456789") != 0) return ordinary;
  const std::vector<std::string_view> fields = first_three_fields(rest);
  if (!fields.empty() && is_listed(assignment_operators, fields[0])) return ordinary;
  if (word == "@return" || word == "@returns") {  // also documentation tags
    const bool has_id = !fields.empty() && fields.size() < 3 && has_digit(fields[0]);
    const bool is_expected = context.has_called && word == "@return" &&
                             (!context.is_indented || parse_check_line(text).has_value());
    return has_id || is_expected ? check : ordinary;
  }
  if (context.is_indented && fields.empty() && text != "@fail") return ordinary;
  if (const auto ambiguity = ambiguity_of(word); ambiguity != CheckRow::Ambiguity::none) {
    const bool has_enough =
        ambiguity == CheckRow::Ambiguity::counts_with_a_field && !fields.empty();
    if (has_enough || parse_check_line(text)) return check;
  } else if (std::ranges::count(check_keywords(), word) > 0) {
    return check;
  }
  const bool has_name_and_number = fields.size() == 2 && has_digit(fields[1].substr(0, 1));
  if (resembles_keyword(word) && (has_name_and_number || !is_listed(similar_words, word)))
    return check;
  if (context.is_indented || !is_lower_case || !is_whole_word || fields.empty() ||
      fields[0].starts_with('@') || is_listed(documentation_tags, word))
    return ordinary;
  return has_name_and_number ? check : unclear;
}

}  // namespace piccolo::programs
