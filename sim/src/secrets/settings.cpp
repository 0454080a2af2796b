#include "secrets/settings.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <vector>

#include "secrets/credentials.hpp"
#include "secrets/secret_texts.hpp"

namespace piccolo::sim {
namespace {

bool consists_of(std::string_view text, std::string_view characters) {
  return text.find_first_not_of(characters) == std::string_view::npos;
}

// A longer part of a URL can be a token, as that of a webhook is.
bool is_plain_part_of_url(std::string_view part) {
  return part.size() < distinct_bytes_min || consists_of(part, "abcdefghijklmnopqrstuvwxyz_-.");
}

struct WrittenAddress {
  std::string_view host;
  bool has_scheme_or_port = false;
};

// `[SCHEME://][USER@]HOST[:PORT][/PATH][?QUERY]`
std::optional<WrittenAddress> parse_written_address(std::string_view text) {
  const std::size_t scheme_end = text.find("://");
  const bool has_scheme = scheme_end != std::string_view::npos;
  std::vector<std::string_view> parts;
  if (has_scheme) {
    parts = fields_between(text.substr(0, scheme_end), ":+=");
    text.remove_prefix(scheme_end + 3);
  }
  std::string_view host = text.substr(0, text.find_first_of("/?"));
  for (const std::string_view each : fields_between(text.substr(host.size()), "/?&"))
    parts.push_back(each.substr(each.find('=') + 1));
  if (const std::size_t sign = host.find('@'); has_scheme && sign != std::string_view::npos) {
    parts.push_back(host.substr(0, sign));
    host.remove_prefix(sign + 1);
  }
  constexpr std::size_t port_digits_max = 5;
  const std::string_view port = host.substr(host.rfind(':') + 1);
  const bool has_port = host.contains(':') && !port.empty() && port.size() <= port_digits_max &&
                        consists_of(port, "0123456789");
  if (has_port) host.remove_suffix(port.size() + 1);
  if (host.empty() || !std::ranges::all_of(parts, is_plain_part_of_url)) return std::nullopt;
  return WrittenAddress{host, has_scheme || has_port};
}

template <class Test>
bool is_list_of_addresses(std::string_view text, const Test& has_fitting_host) {
  const std::vector<std::string_view> all = fields_between(text, ", ");
  const auto fits = [&](std::string_view each) {
    const std::optional<WrittenAddress> address = parse_written_address(each);
    return address && has_fitting_host(*address);
  };
  return !all.empty() && std::ranges::all_of(all, fits) && credentials_within(text).empty();
}

bool has_host_name(const WrittenAddress& address) {
  const std::string_view last_label = address.host.substr(address.host.rfind('.') + 1);
  return consists_of(address.host, "abcdefghijklmnopqrstuvwxyz0123456789_-.") &&
         (address.has_scheme_or_port ||
          (address.host.contains('.') && is_word_or_number(last_label)));
}

bool is_ordinary_variable(const Secret& secret) {
  return !secret.is_declared && !secret.source.variable.empty() &&
         !is_name_of_password(secret.source.variable);
}

// `orders`, `v2` or `2024`. A token has digits between its letters.
bool is_numbered_word(std::string_view text) {
  return is_word_or_number(text.substr(0, text.find_last_not_of("0123456789") + 1));
}

}  // namespace

// In a file, `PWD` can be a password.
bool is_standard_variable(const SecretSource& source) {
  constexpr std::array<std::string_view, 3> of_locale{"LANG", "LANGUAGE", "TZ"};
  constexpr std::array<std::string_view, 21> of_login{
      "COLORTERM", "COLUMNS", "DISPLAY", "EDITOR", "GID",    "HOME", "HOSTNAME",
      "LINES",     "LOGNAME", "MAIL",    "OLDPWD", "PAGER",  "PATH", "PWD",
      "SHELL",     "SHLVL",   "TERM",    "TMPDIR", "VISUAL", "UID",  "USER"};
  constexpr std::array<std::string_view, 13> categories{
      "ADDRESS",  "ALL",  "COLLATE", "CTYPE", "IDENTIFICATION", "MEASUREMENT", "MESSAGES",
      "MONETARY", "NAME", "NUMERIC", "PAPER", "TELEPHONE",      "TIME"};
  const std::string_view name = source.variable;
  return std::ranges::count(of_locale, name) > 0 ||
         (name.starts_with("LC_") && std::ranges::count(categories, name.substr(3)) > 0) ||
         (source.file.empty() &&
          (std::ranges::count(of_login, name) > 0 || name.starts_with("XDG_")));
}

bool is_simulated_address(std::string_view text, std::string_view names) {
  const std::string lines = "\nlocalhost\n127.0.0.1\n0.0.0.0\n[::]\n[::1]\n" + std::string(names);
  return is_list_of_addresses(text, [&lines](const WrittenAddress& address) {
    return lines.contains("\n" + std::string(address.host) + "\n");
  });
}

bool looks_like_setting(const Secret& secret) {
  if (!is_ordinary_variable(secret)) return false;
  return is_word_or_number(secret.value) ||
         consists_of(secret.value, "abcdefghijklmnopqrstuvwxyz_") ||
         is_list_of_addresses(secret.value, has_host_name);
}

bool may_name_check(const Secret& secret) {
  return looks_like_setting(secret) ||
         (is_ordinary_variable(secret) && !secret.source.file.empty() &&
          std::ranges::all_of(fields_between(secret.value, " _-./"), is_numbered_word));
}

}  // namespace piccolo::sim
