#pragma once

// The command-line parser of Piccolo's own programs. It hides CLI11, whose header takes several
// seconds to compile. A function with the name of one of CLI11 does what that one does.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace piccolo::args {

// The words do not fit the options: one is unknown, missing, repeated or excluded by another.
struct SyntaxError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Thrown by the callback of an option that has done all the work, as `--version` does.
struct Finished : std::exception {};

// Reads a number as an option of this type does, so `+60` and `0x3c` are numbers too.
std::optional<unsigned> unsigned_in(const std::string& text);

// An option, a flag or a positional argument. It lives as long as its command.
class Option {
 public:
  explicit Option(CLI::Option& option) : option_(&option) {}

  Option* type_name(const std::string& name);
  Option* default_str(const std::string& text);  // only for the help
  Option* description(const std::string& text);
  Option* group(const std::string& heading);  // empty hides the option
  Option* required();
  Option* excludes(Option* other);
  Option* allow_extra_args(bool allows);
  Option* delimiter(char separator);
  // `error_of` returns an error message, or an empty string if the value is valid.
  Option* check(std::function<std::string(const std::string&)> error_of);
  Option* check_range(int min, int max);
  Option* each(const std::function<void(const std::string&)>& callback);

  std::vector<std::string> names() const;  // "-o", "--output"; none for a positional argument
  std::string positional_name() const;     // empty for an option or a flag
  std::string get_type_name() const;
  std::string get_default_str() const;
  const std::string& get_description() const;
  const std::string& get_group() const;
  bool is_hidden() const;
  bool is_required() const;
  bool takes_value() const;
  bool takes_many_values() const;
  const std::vector<std::string>& results() const;  // as typed

 private:
  friend class Command;

  CLI::Option* option_;
};

// What `--help` shows of a command, besides the texts of the command and of its options.
struct HelpLayout {
  // The long names of the options that `--help` lists; `--help-all` lists all. If it is empty, so
  // does `--help`. The command need not have each of them.
  std::vector<std::string> main_options;
  std::vector<std::string> command_order;  // commands that are not in it come first
  std::string default_command;             // whose options are listed too
};

// A program or one of its commands. The program owns all commands and options below it.
class Command {
 public:
  Command(const std::string& about, const std::string& program_name);
  ~Command();
  Command(const Command&) = delete;
  Command& operator=(const Command&) = delete;

  // These two convert for `sim::AddCommand`. `program` must be the `cli11()` of a program.
  static Command& of(CLI::App& program);
  CLI::App& cli11();

  // The variables must outlive the parsing. A name without a dash adds a positional argument.
  Option* add_option(const std::string& names, std::string& value, const std::string& about);
  Option* add_option(const std::string& names, std::optional<std::string>& value,
                     const std::string& about);
  Option* add_option(const std::string& names, std::vector<std::string>& values,
                     const std::string& about);
  Option* add_option(const std::string& names, unsigned& value, const std::string& about);
  Option* add_option(const std::string& names, std::uint64_t& value, const std::string& about);
  Option* add_option_function(const std::string& names,
                              const std::function<void(const std::string&)>& callback,
                              const std::string& about);
  Option* add_flag(const std::string& names, bool& value, const std::string& about = {});
  // The value is "true", or what follows `=`.
  Option* add_flag(const std::string& names, std::string& value, const std::string& about);
  Option* add_flag_callback(const std::string& names, std::function<void()> callback,
                            const std::string& about = {});
  // Keeps `old_name` working for the option `name`, as in old_option.hpp, if they differ.
  void add_old_option(const std::string& old_name, const std::string& name);
  void set_help_flag(const std::string& names = {}, const std::string& about = {});
  void set_help_all_flag(const std::string& names, const std::string& about);
  void set_version_flag(const std::string& names, const std::string& text,
                        const std::string& about);

  Command* add_subcommand(const std::string& name, const std::string& about);
  Command* require_subcommand();  // exactly one
  Command* prefix_command();
  Command* allow_extras();
  Command* group(const std::string& heading);
  Command* footer(const std::string& text);
  Command* callback(std::function<void()> run);
  Command* preparse_callback(std::function<void()> run);
  Command* parse_complete_callback(std::function<void()> run);

  HelpLayout& help_layout();
  const HelpLayout& help_layout() const;
  // Replaces the help of CLI11 with that of Piccolo, which follows `help_layout()`.
  void use_help_layout();

  // Parses the words after the program's name, and runs the callbacks. Returns an exit code if an
  // option such as `--help` has done all the work. Throws SyntaxError, or `sim::UsageError` for an
  // invalid value.
  std::optional<int> parse(const std::vector<std::string>& words);
  // The same for a small tool. It prints an error in the words of CLI11, and returns its exit code.
  std::optional<int> parse_or_report(int argc, char** argv);

  const std::string& get_name() const;  // empty for an option group of CLI11
  std::string get_description() const;
  const std::string& get_group() const;
  std::string get_footer() const;
  bool is_prefix_command() const;
  Command* get_parent() const;
  std::vector<Command*> subcommands() const;
  Command* find_subcommand(const std::string& name) const;  // null if there is none
  Command* chosen_subcommand() const;                       // null if there is none
  std::vector<Option*> get_options() const;
  Option* get_option(const std::string& name) const;
  Option* get_option_no_throw(const std::string& name) const;
  bool is_help_flag(const Option& option) const;  // `--help` or `--help-all`
  bool is_help_requested() const;
  std::size_t count(const std::string& name) const;
  std::vector<std::string> remaining(bool with_subcommands) const;

 private:
  struct Impl;
  Command(CLI::App& app, Command& parent);

  std::unique_ptr<Impl> impl_;
};

}  // namespace piccolo::args
