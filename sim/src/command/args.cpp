// The only source of the product that includes CLI11.

#include "piccolo/sim/detail/args.hpp"

#include <CLI/CLI.hpp>
#include <deque>
#include <utility>

#include "command/generate/help_text.hpp"
#include "piccolo/sim/detail/old_option.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::args {
namespace {

// It hides an option as the empty group does, whose options have no name in the errors of CLI11.
constexpr const char* old_names_group = "Old names";

struct ProgramApp final : CLI::App {
  ProgramApp(const std::string& about, const std::string& name, Command& owner)
      : App(about, name), command(&owner) {
    group("Subcommands");  // newer versions of CLI11 have it in capitals
#if CLI11_VERSION_MAJOR * 100 + CLI11_VERSION_MINOR >= 206
    // As in earlier versions, options take effect before the help and the check for missing ones.
    option_defaults()->callback_priority(CLI::CallbackPriority::FirstPreHelp);
#endif
  }

  Command* command;
};

class HelpFormatter final : public CLI::Formatter {
 public:
  HelpFormatter(const CLI::App& app, const Command& command) : app_(&app), command_(&command) {
    label("SUBCOMMAND", "COMMAND");
  }

  std::string make_help(const CLI::App* app, std::string name,
                        CLI::AppFormatMode mode) const override {
    // A command that is added later inherits the formatter.
    if (app != app_ || mode == CLI::AppFormatMode::Sub)
      return Formatter::make_help(app, name, mode);
    // Its label and the blank lines around it differ between versions of CLI11.
    std::string usage = CLI::detail::trim_copy(make_usage(app, name)) + "\n";
    if (!usage.starts_with("Usage:")) usage.insert(0, "Usage: ");
    return sim::help_text(
        *command_, usage,
        mode == CLI::AppFormatMode::All ? sim::HelpKind::all : sim::HelpKind::main);
  }

 private:
  const CLI::App* app_;
  const Command* command_;
};

}  // namespace

std::optional<unsigned> unsigned_in(const std::string& text) {
  unsigned number = 0;
  return CLI::detail::lexical_cast(text, number) ? std::optional(number) : std::nullopt;
}

Option* Option::type_name(const std::string& name) {
  option_->type_name(name);
  return this;
}

Option* Option::default_str(const std::string& text) {
  option_->default_str(text);
  return this;
}

Option* Option::description(const std::string& text) {
  option_->description(text);
  return this;
}

Option* Option::group(const std::string& heading) {
  option_->group(heading);
  return this;
}

Option* Option::required() {
  option_->required();
  return this;
}

Option* Option::excludes(Option* other) {
  option_->excludes(other->option_);
  return this;
}

Option* Option::allow_extra_args(bool allows) {
  option_->allow_extra_args(allows);
  return this;
}

Option* Option::delimiter(char separator) {
  option_->delimiter(separator);
  return this;
}

Option* Option::check(std::function<std::string(const std::string&)> error_of) {
  option_->check(std::move(error_of), "");
  return this;
}

Option* Option::check_range(int min, int max) {
  option_->check(CLI::Range(min, max));
  return this;
}

Option* Option::each(const std::function<void(const std::string&)>& callback) {
  option_->each(callback);
  return this;
}

std::vector<std::string> Option::names() const {
  std::vector<std::string> all;
  all.reserve(option_->get_snames().size() + option_->get_lnames().size());
  for (const std::string& name : option_->get_snames()) all.push_back("-" + name);
  for (const std::string& name : option_->get_lnames()) all.push_back("--" + name);
  return all;
}

std::string Option::positional_name() const {
  return option_->get_positional() ? option_->get_name(true) : std::string();
}

std::string Option::get_type_name() const { return option_->get_type_name(); }
std::string Option::get_default_str() const { return option_->get_default_str(); }
const std::string& Option::get_description() const { return option_->get_description(); }

const std::string& Option::get_group() const {
  static const std::string by_default = "Options";  // newer versions of CLI11 have it in capitals
  return option_->get_group() == "OPTIONS" ? by_default : option_->get_group();
}

bool Option::is_hidden() const { return get_group().empty() || get_group() == old_names_group; }
bool Option::is_required() const { return option_->get_required(); }
bool Option::takes_value() const { return option_->get_items_expected_max() > 0; }
bool Option::takes_many_values() const { return option_->get_items_expected_max() > 1; }
const std::vector<std::string>& Option::results() const { return option_->results(); }

// Wrappers are made on first use, because a `sim::AddCommand` adds to CLI11's objects directly.
struct Command::Impl {
  Option* wrap(CLI::Option* option) {
    if (option == nullptr) return nullptr;
    for (Option& each : options) {
      if (each.option_ == option) return &each;
    }
    return &options.emplace_back(*option);
  }

  Command* wrap(CLI::App* subcommand) {
    for (const std::unique_ptr<Command>& each : subcommands) {
      if (each->impl_->app == subcommand) return each.get();
    }
    subcommands.push_back(std::unique_ptr<Command>(new Command(*subcommand, *self)));
    return subcommands.back().get();
  }

  Command* self = nullptr;
  Command* parent = nullptr;
  std::unique_ptr<ProgramApp> program;  // only without a parent
  CLI::App* app = nullptr;
  std::deque<Option> options;
  std::vector<std::unique_ptr<Command>> subcommands;
  HelpLayout help_layout;
};

Command::Command(const std::string& about, const std::string& program_name)
    : impl_(std::make_unique<Impl>()) {
  impl_->self = this;
  impl_->program = std::make_unique<ProgramApp>(about, program_name, *this);
  impl_->app = impl_->program.get();
}

Command::Command(CLI::App& app, Command& parent) : impl_(std::make_unique<Impl>()) {
  impl_->self = this;
  impl_->parent = &parent;
  impl_->app = &app;
}

Command::~Command() = default;

Command& Command::of(CLI::App& program) { return *dynamic_cast<ProgramApp&>(program).command; }
CLI::App& Command::cli11() { return *impl_->app; }

Option* Command::add_option(const std::string& names, std::string& value,
                            const std::string& about) {
  return impl_->wrap(impl_->app->add_option(names, value, about));
}

Option* Command::add_option(const std::string& names, std::optional<std::string>& value,
                            const std::string& about) {
  // Newer versions of CLI11 would take an empty value for a missing option.
  return add_option_function(names, [&value](const std::string& text) { value = text; }, about);
}

Option* Command::add_option(const std::string& names, std::vector<std::string>& values,
                            const std::string& about) {
  return impl_->wrap(impl_->app->add_option(names, values, about));
}

Option* Command::add_option(const std::string& names, unsigned& value, const std::string& about) {
  return impl_->wrap(impl_->app->add_option(names, value, about));
}

Option* Command::add_option(const std::string& names, std::uint64_t& value,
                            const std::string& about) {
  return impl_->wrap(impl_->app->add_option(names, value, about));
}

Option* Command::add_option_function(const std::string& names,
                                     const std::function<void(const std::string&)>& callback,
                                     const std::string& about) {
  return impl_->wrap(impl_->app->add_option_function<std::string>(names, callback, about));
}

Option* Command::add_flag(const std::string& names, bool& value, const std::string& about) {
  return impl_->wrap(impl_->app->add_flag(names, value, about));
}

Option* Command::add_flag(const std::string& names, std::string& value, const std::string& about) {
  return impl_->wrap(impl_->app->add_flag(names, value, about));
}

Option* Command::add_flag_callback(const std::string& names, std::function<void()> callback,
                                   const std::string& about) {
  return impl_->wrap(impl_->app->add_flag_callback(names, std::move(callback), about));
}

void Command::add_old_option(const std::string& old_name, const std::string& name) {
  if (old_name == name) return;
  sim::add_old_option(*impl_->app, old_name, name);
  get_option(old_name)->group(old_names_group);
}

void Command::set_help_flag(const std::string& names, const std::string& about) {
  impl_->app->set_help_flag(names, about);
}

void Command::set_help_all_flag(const std::string& names, const std::string& about) {
  impl_->app->set_help_all_flag(names, about);
}

void Command::set_version_flag(const std::string& names, const std::string& text,
                               const std::string& about) {
  impl_->app->set_version_flag(names, text, about);
}

Command* Command::add_subcommand(const std::string& name, const std::string& about) {
  return impl_->wrap(impl_->app->add_subcommand(name, about));
}

Command* Command::require_subcommand() {
  impl_->app->require_subcommand(1);
  return this;
}

Command* Command::prefix_command() {
  impl_->app->prefix_command();
  return this;
}

Command* Command::allow_extras() {
  impl_->app->allow_extras();
  return this;
}

Command* Command::group(const std::string& heading) {
  impl_->app->group(heading);
  return this;
}

Command* Command::footer(const std::string& text) {
  impl_->app->footer(text);
  return this;
}

Command* Command::callback(std::function<void()> run) {
  impl_->app->callback(std::move(run));
  return this;
}

Command* Command::preparse_callback(std::function<void()> run) {
  impl_->app->preparse_callback([run = std::move(run)](std::size_t) { run(); });
  return this;
}

Command* Command::parse_complete_callback(std::function<void()> run) {
  impl_->app->parse_complete_callback(std::move(run));
  return this;
}

HelpLayout& Command::help_layout() { return impl_->help_layout; }
const HelpLayout& Command::help_layout() const { return impl_->help_layout; }

void Command::use_help_layout() {
  impl_->app->formatter(std::make_shared<HelpFormatter>(*impl_->app, *this));
}

std::optional<int> Command::parse(const std::vector<std::string>& words) {
  try {
    impl_->app->parse(std::vector<std::string>(words.rbegin(), words.rend()));
    return std::nullopt;
  } catch (const Finished&) {
    return sim::exit_passed;
  } catch (const CLI::Success& request) {  // help and version
    return impl_->app->exit(request);
  } catch (const CLI::ValidationError& error) {  // from our own checks, which name the fix
    throw sim::UsageError(error.what());
  } catch (const CLI::ParseError& error) {
    throw SyntaxError(error.what());
  }
}

std::optional<int> Command::parse_or_report(int argc, char** argv) {
  try {
    impl_->app->parse(argc, argv);
    return std::nullopt;
  } catch (const CLI::ParseError& error) {
    return impl_->app->exit(error);
  }
}

const std::string& Command::get_name() const { return impl_->app->get_name(); }
std::string Command::get_description() const { return impl_->app->get_description(); }
const std::string& Command::get_group() const { return impl_->app->get_group(); }
std::string Command::get_footer() const { return impl_->app->get_footer(); }
bool Command::is_prefix_command() const { return impl_->app->get_prefix_command(); }
Command* Command::get_parent() const { return impl_->parent; }

std::vector<Command*> Command::subcommands() const {
  const auto apps = impl_->app->get_subcommands([](CLI::App*) { return true; });
  std::vector<Command*> all;
  all.reserve(apps.size());
  for (CLI::App* const each : apps) all.push_back(impl_->wrap(each));
  return all;
}

Command* Command::find_subcommand(const std::string& name) const {
  for (Command* const each : subcommands()) {
    if (each->get_name() == name) return each;
  }
  return nullptr;
}

Command* Command::chosen_subcommand() const {
  const auto chosen = impl_->app->get_subcommands();
  return chosen.empty() ? nullptr : impl_->wrap(chosen.front());
}

std::vector<Option*> Command::get_options() const {
  const auto options = impl_->app->get_options();
  std::vector<Option*> all;
  all.reserve(options.size());
  for (CLI::Option* const each : options) all.push_back(impl_->wrap(each));
  return all;
}

Option* Command::get_option(const std::string& name) const {
  return impl_->wrap(impl_->app->get_option(name));
}

Option* Command::get_option_no_throw(const std::string& name) const {
  return impl_->wrap(impl_->app->get_option_no_throw(name));
}

bool Command::is_help_flag(const Option& option) const {
  return option.option_ == impl_->app->get_help_ptr() ||
         option.option_ == impl_->app->get_help_all_ptr();
}

bool Command::is_help_requested() const {
  const auto is_given = [](const CLI::Option* flag) { return flag != nullptr && !flag->empty(); };
  return is_given(impl_->app->get_help_ptr()) || is_given(impl_->app->get_help_all_ptr());
}

std::size_t Command::count(const std::string& name) const { return impl_->app->count(name); }

std::vector<std::string> Command::remaining(bool with_subcommands) const {
  return impl_->app->remaining(with_subcommands);
}

}  // namespace piccolo::args

void piccolo::sim::add_old_option(CLI::App& command, const std::string& old_name,
                                  const std::string& name) {
  CLI::Option* const option = command.get_option(name);
  const auto pass_on = [option, old_name, name](const std::string& value) {
    if (option->count() > 0)
      throw CLI::ValidationError(old_name + " is the old name of " + name + "; give only " + name);
    option->add_result(value);
    option->run_callback();
  };
  command.add_option_function<std::string>(old_name, pass_on)
      ->type_name(option->get_type_name())
      ->group("");
}
