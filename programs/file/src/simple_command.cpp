#include "simple_command.hpp"

#include <algorithm>
#include <utility>

#include "piccolo/sim/programs.hpp"

namespace piccolo::programs {
namespace {

// Keywords, and the built-in commands for which no program does the same.
bool is_word_of_shell(std::string_view word) {
  constexpr std::string_view all =
      " ! . : alias bg break case cd command continue do done elif else esac eval exec exit export "
      "fg fi for getopts hash if jobs local read readonly return set shift then times trap type "
      "ulimit umask unalias unset until wait while ";
  return all.contains(" " + std::string(word) + " ");
}

class Lexer {
 public:
  Lexer(std::string_view text, std::span<const std::string> variables)
      : rest_(text), variables_(variables) {}

  std::optional<std::vector<std::string>> words() {
    std::vector<std::string> words;
    bool may_assign = true;
    for (;;) {
      rest_.remove_prefix(std::min(rest_.find_first_not_of(" \t"), rest_.size()));
      if (rest_.empty()) return words;
      const bool assigns = sim::is_assignment(rest_);
      if (rest_.front() == '#' || !read_word()) return std::nullopt;
      if (may_assign && !assigns && (sim::is_assignment(word_) || is_word_of_shell(word_)))
        return std::nullopt;
      may_assign = may_assign && assigns;
      words.push_back(std::exchange(word_, {}));
    }
  }

 private:
  // Each returns false if it takes a shell.
  bool read_word() {
    constexpr std::string_view special = "|&;<>(){}`*?[~\n";
    while (!rest_.empty() && rest_.front() != ' ' && rest_.front() != '\t') {
      const char next = take();
      if (special.contains(next) || !read_part(next)) return false;
    }
    return true;
  }

  bool read_part(char first) {
    if (first == '\'' || first == '"') return read_quoted(first);
    if (first == '$') return read_variable(false);
    if (first == '\\' && (rest_.empty() || rest_.front() == '\n')) return false;
    word_ += first == '\\' ? take() : first;
    return true;
  }

  bool read_quoted(char quote) {
    while (!rest_.empty()) {
      const char next = take();
      if (next == quote) return true;
      if (quote == '"' && (next == '\\' || next == '`')) return false;
      if (quote == '"' && next == '$') {
        if (!read_variable(true)) return false;
      } else {
        word_ += next;
      }
    }
    return false;
  }

  bool read_variable(bool is_quoted) {
    constexpr std::string_view letters =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_0123456789";
    const bool has_braces = rest_.starts_with('{');
    if (has_braces) take();
    const std::string_view name = rest_.substr(0, rest_.find_first_not_of(letters));
    rest_.remove_prefix(name.size());
    if (has_braces && (rest_.empty() || take() != '}')) return false;
    const std::string prefix = std::string(name) + '=';
    const auto found =
        std::find_if(variables_.rbegin(), variables_.rend(),
                     [&prefix](const auto& each) { return each.starts_with(prefix); });
    if (found == variables_.rend()) return false;
    const std::string_view value = std::string_view(*found).substr(prefix.size());
    word_ += value;
    return is_quoted ||
           (!value.empty() && value.find_first_of(" \t\n*?[") == std::string_view::npos);
  }

  char take() {
    const char first = rest_.front();
    rest_.remove_prefix(1);
    return first;
  }

  std::string_view rest_;
  std::span<const std::string> variables_;
  std::string word_;
};

}  // namespace

std::optional<std::vector<std::string>> split_simple_command(
    std::string_view text, std::span<const std::string> variables) {
  auto words = Lexer(text, variables).words();
  if (!words) return std::nullopt;
  const auto program = std::ranges::find_if_not(*words, &sim::is_assignment);
  // One assignment can use another, and the shell's `echo` has escapes.
  const bool uses_assigned = program - words->begin() > 1 && text.contains('$');
  const bool is_echo = program != words->end() && *program == "echo";
  if (uses_assigned || (is_echo && text.contains('\\'))) return std::nullopt;
  return words;
}

}  // namespace piccolo::programs
