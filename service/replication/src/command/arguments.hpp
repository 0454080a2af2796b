#pragma once

// The command line of `run_main`: its commands, their options, and the help.

#include <cstdint>
#include <map>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/time.hpp"
#include "piccolo/replication/detail/any_machine.hpp"

namespace piccolo::replication::detail {

// The command line is wrong. The text names the cause and the fix.
struct UsageError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// All functions throw `UsageError`. An option is named without its dashes.
class Arguments {
 public:
  // `words` are those after the name of the program.
  explicit Arguments(const std::vector<std::string>& words);

  // The main name of the command, such as "member add". It is empty with only `--help`.
  const std::string& command() const noexcept { return command_; }
  const std::string& typed_command() const noexcept { return typed_command_; }
  bool wants_help() const noexcept { return wants_help_; }
  const std::vector<std::string>& operands() const noexcept { return operands_; }

  bool has(std::string_view option) const { return values_.contains(option); }
  // These return the value of an option that was given, or that has a default.
  const std::string& text(std::string_view option) const;
  HostPort address(std::string_view option) const;
  std::vector<HostPort> addresses(std::string_view option) const;
  std::vector<std::string> names(std::string_view option) const;
  std::size_t count(std::string_view option) const;
  std::uint16_t port(std::string_view option) const;
  Duration duration(std::string_view option) const;
  std::uint64_t size(std::string_view option) const;

 private:
  // Returns the place of the option's last word.
  std::size_t take_option(const std::vector<std::string>& words, std::size_t at);
  void take_operands_as_options();
  void check_complete();
  void check_tls();

  std::string command_;
  std::string typed_command_;
  bool wants_help_ = false;
  std::vector<std::string> operands_;
  std::map<std::string, std::string, std::less<>> values_;
};

// `place` names the text in the error: "--to".
HostPort parse_address(std::string_view text, std::string_view place);
// "Transfer FROM TO AMOUNT, Balance ACCOUNT"
std::string list_requests(const MachineType& type);
// For one command, or for the whole program if `command` is empty.
std::string help_text(std::string_view program, std::string_view command, const MachineType& type);

}  // namespace piccolo::replication::detail
