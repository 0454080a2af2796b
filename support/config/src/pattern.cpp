#include "piccolo/config/pattern.hpp"

#include <fmt/format.h>

#include <stdexcept>

#include "boost_regex.hpp"
#include "piccolo/config/printable.hpp"

namespace piccolo {

struct Pattern::Compiled {
  bool search(std::string_view subject, boost::cmatch& match, boost::match_flag_type flags) const {
    try {
      return boost::regex_search(subject.data(), subject.data() + subject.size(), match, expression,
                                 flags);
    } catch (const std::runtime_error&) {
      throw std::runtime_error(fmt::format(
          "the regular expression `{}` takes too long; avoid nested quantifiers", printable(text)));
    }
  }

  std::string text;
  boost::regex expression;
};

std::expected<Pattern, std::string> Pattern::parse(std::string_view text) {
  if (text.empty())
    return std::unexpected("an empty regular expression matches everything; write a pattern");
  try {
    return Pattern(std::make_shared<const Compiled>(
        Compiled{std::string(text), boost::regex(text.data(), text.data() + text.size())}));
  } catch (const boost::regex_error& error) {
    const std::string_view why = error.what();
    return std::unexpected(fmt::format(
        "`{}` is not a regular expression: {}; write `\\` before a special character such as `(`",
        printable(text), printable(why.substr(0, why.find('.')), 200)));
  }
}

const std::string& Pattern::text() const noexcept { return compiled_->text; }

bool Pattern::is_in(std::string_view subject) const {
  boost::cmatch match;
  return compiled_->search(subject, match, boost::match_any);
}

std::vector<std::string> Pattern::groups_in(std::string_view subject) const {
  boost::cmatch match;
  if (!compiled_->search(subject, match, boost::match_default)) return {};
  return {match.begin(), match.end()};
}

std::size_t Pattern::group_count() const noexcept { return compiled_->expression.mark_count(); }

}  // namespace piccolo
