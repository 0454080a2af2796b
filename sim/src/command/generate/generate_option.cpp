#include "command/generate/generate_option.hpp"

#include <fmt/format.h>

#include <array>
#include <string>
#include <string_view>

#include "command/command_line.hpp"
#include "command/generate/completions.hpp"
#include "command/generate/man_page.hpp"
#include "command/generate/tree_json.hpp"
#include "piccolo/config/find_name.hpp"

namespace piccolo::sim {

void add_generate_option(args::Command& app, const Application& program) {
  const auto generate = [&app, &program](const std::string& format) {
    constexpr std::array<std::string_view, 5> names = {"man", "bash", "zsh", "fish", "json"};
    constexpr std::array writers = {&man_page, &bash_completion, &zsh_completion, &fish_completion,
                                    &tree_json};
    const auto found = find_name(format, names);
    if (!found)
      throw UsageError(fmt::format("--generate: unknown format `{}`; {}", format, found.error()));
    print(writers.at(*found)(program, command_tree(app)));
    throw args::Finished();
  };
  app.add_option_function(
         "--generate", generate,
         "Print the man page (man), a completion script (bash, zsh, fish) or all options (json)")
      ->type_name("FORMAT");
}

}  // namespace piccolo::sim
