#include "command/generate/man_page.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <string_view>
#include <utility>

#include "piccolo/sim/usage.hpp"

namespace piccolo::sim {
namespace {

constexpr std::array<std::pair<int, std::string_view>, 8> exit_meanings = {{
    {exit_passed, "Success: all seeds passed."},
    {exit_failed, "A seed or the command failed."},
    {exit_usage, "Usage or configuration error."},
    {exit_liveness, "Only liveness checks failed: something did not happen in time."},
    {exit_not_deterministic, "A seed gave two different runs."},
    {exit_internal, "An internal error, or the output could not be written."},
    {exit_not_tested, "No seed failed, but something was not tested."},
    {exit_interrupted, "Interrupted before a seed had failed."},
}};

// Text that roff prints as it is. What stands in backquotes becomes bold.
std::string roff(std::string_view text) {
  std::string out;
  bool is_bold = false;
  char previous = '\n';
  for (const char each : text) {
    if (previous == '\n' && each == '.') out += "\\&";
    if (previous == ',' && each != ' ') out += "\\:";  // a long list can be broken here
    if (each == '`') {
      is_bold = !is_bold;
      out += is_bold ? "\\fB" : "\\fR";
    } else if (each == '\n' && previous == '\n') {
      out += ".PP\n";
    } else if (each == '\\') {
      out += "\\e";
    } else if (each == '-') {
      out += "\\-";
    } else if (each == '\'') {
      out += "\\(aq";
    } else if (each == '"') {
      out += "\\(dq";
    } else {
      out += each;
    }
    previous = each;
  }
  while (out.ends_with('\n')) out.pop_back();
  return is_bold ? out + "\\fR" : out;
}

std::string roff_options(const std::vector<OptionSpec>& options) {
  std::string out;
  for (const OptionSpec& option : options) {
    out += fmt::format(".TP\n\\fB{}\\fR", roff(fmt::format("{}", fmt::join(option.names, ", "))));
    if (!option.value.empty()) out += fmt::format(" \\fI{}\\fR", roff(option.value));
    out += "\n" + roff(option.about);
    if (!option.default_value.empty())
      out += fmt::format(" (default: {})", roff(option.default_value));
    out += "\n";
  }
  return out;
}

std::string roff_examples(const CommandSpec& command) {
  if (command.examples.empty()) return {};
  return fmt::format(".RS 2\n.nf\n{}\n.fi\n.RE\n",
                     roff(fmt::format("{}", fmt::join(command.examples, "\n"))));
}

std::string roff_command(const std::string& program, const CommandSpec& command) {
  std::string usage = program + command.path;
  if (!command.commands.empty()) {
    usage += " COMMAND";
  } else {
    usage += " [OPTION...]";
  }
  for (const OptionSpec& each : command.positionals) usage += " " + each.names.front();
  const std::string head = fmt::format(".SS \"{}\"\n{}.\n.PP\n{}", roff(usage), roff(command.about),
                                       roff_examples(command));
  if (!command.external.empty())
    return head + fmt::format(".PP\nSee\n.BR {} (1).\n", roff(command.external));
  return head + roff_options(command.positionals) + roff_options(command.options);
}

}  // namespace

std::string man_page(const Application& program, const std::vector<CommandSpec>& tree) {
  std::string title = program.name;
  std::ranges::transform(title, title.begin(),
                         [](unsigned char each) { return static_cast<char>(std::toupper(each)); });
  const std::string name = roff(program.name);
  std::string out = fmt::format(".TH \"{}\" 1 \"\" \"{} {}\" \"User Commands\"\n", roff(title),
                                name, roff(program.version));
  // No hyphenation, and a ragged right margin. groff 1.23 resets both from HY and AD.
  out += ".nh\n.ad l\n.nr HY 0\n.ds AD l\n";
  out += fmt::format(".SH NAME\n{} \\- {}\n", name,
                     roff(program.about.substr(0, program.about.find('\n'))));
  out += fmt::format(".SH SYNOPSIS\n.B \"{}\"\n{} [OPTION...]\n", name,
                     program.default_command.empty() ? "COMMAND" : "[COMMAND]");
  out += fmt::format(".SH DESCRIPTION\n{}\n", roff(program.about));
  out += roff_options(tree.front().commands);
  out += ".SH OPTIONS\n" + roff_options(tree.front().options) + ".SH COMMANDS\n";
  for (std::size_t index = 1; index < tree.size(); ++index)
    out += roff_command(program.name, tree[index]);
  if (!tree.front().examples.empty()) out += ".SH EXAMPLES\n" + roff_examples(tree.front());
  out += ".SH \"EXIT STATUS\"\n";
  for (const auto& [code, meaning] : exit_meanings)
    out += fmt::format(".TP\n.B {}\n{}\n", code, meaning);
  return out;
}

}  // namespace piccolo::sim
