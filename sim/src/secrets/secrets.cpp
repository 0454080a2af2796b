#include "secrets/secrets.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <set>
#include <utility>

#include "piccolo/os/base_tree.hpp"
#include "secrets/fragments.hpp"
#include "secrets/secret_texts.hpp"
#include "secrets/settings.hpp"
#include "secrets/spelling.hpp"

namespace piccolo::sim {
namespace {

struct SecretRegistry {
  std::vector<Secret> secrets;
  std::set<std::string> names;
  std::set<std::pair<std::string, bool>> values;  // with `is_declared`
  std::set<std::string> files;
  std::set<std::string> check_names;
  std::vector<SecretText> texts;
  std::array<std::vector<const SecretText*>, 256> by_start;
};

SecretRegistry& secret_registry() {
  static SecretRegistry registry;
  return registry;
}

// It is also the name of the variable that supplies the secret.
std::string take_secret_name(std::string wanted, std::set<std::string>& taken) {
  std::ranges::replace_if(wanted, std::not_fn(is_letter_or_digit), '_');
  if (wanted.empty() || (wanted.front() >= '0' && wanted.front() <= '9')) wanted.insert(0, "_");
  std::string name = wanted;
  for (unsigned number = 2; !taken.insert(name).second; ++number)
    name = wanted + "_" + std::to_string(number);
  return name;
}

void forget_secrets(SecretRegistry& registry, const std::function<bool(const Secret&)>& is_public) {
  for (std::size_t index = registry.secrets.size(); index-- > 0;) {
    if (!is_public(registry.secrets[index])) continue;
    registry.secrets.erase(registry.secrets.begin() + static_cast<std::ptrdiff_t>(index));
    std::erase_if(registry.texts, [index](const SecretText& each) { return each.secret == index; });
    for (SecretText& each : registry.texts) each.secret -= each.secret > index ? 1U : 0U;
  }
}

void index_secret_texts(SecretRegistry& registry) {
  std::ranges::sort(registry.texts, {}, [](const SecretText& each) {
    return std::pair(-std::ssize(each.text), each.secret);
  });
  index_fragments(registry.texts);
  registry.by_start = {};
  for (const SecretText& each : registry.texts) {
    const char first = each.text.front();
    registry.by_start[static_cast<unsigned char>(first)].push_back(&each);
    if (is_letter_or_digit(first)) continue;
    for (const char escape : escape_starts) {
      if (escape != first) registry.by_start[static_cast<unsigned char>(escape)].push_back(&each);
    }
  }
}

bool is_setting_in(const std::string& check_name, const Secret& secret) {
  return check_name.contains(secret.value) && may_name_check(secret);
}

}  // namespace

bool shows_secrets() {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nobody sets it
  const char* const value = std::getenv("PICCOLO_SHOW_SECRETS");
  return value != nullptr && std::string_view(value) == "1";
}

void add_secrets(std::vector<Secret> secrets, PublicTexts shown) {
  if (shows_secrets() || (secrets.empty() && known_secrets().empty())) return;
  SecretRegistry& registry = secret_registry();
  forget_secrets(registry, [&shown](const Secret& each) { return is_published(each, shown); });
  std::error_code ignored;
  shown.names += "\n" + shown.directory + "\n" + std::filesystem::current_path(ignored).native();
  for (Secret& each : secrets) {
    if (!each.source.file.empty()) add_secret_file(each.source.file);
    if (each.value.empty() || registry.values.contains({each.value, true}) ||
        !registry.values.emplace(each.value, each.is_declared).second)
      continue;
    const auto has_it = [&each](const std::string& name) { return is_setting_in(name, each); };
    if (std::ranges::any_of(registry.check_names, has_it)) continue;
    std::vector<SecretText> texts = texts_of_secret(each, shown);
    if (texts.empty() && !each.is_declared) continue;
    for (SecretText& text : texts) {
      text.secret = registry.secrets.size();
      registry.texts.push_back(std::move(text));
    }
    each.name = take_secret_name(std::move(each.name), registry.names);
    registry.secrets.push_back(std::move(each));
  }
  index_secret_texts(registry);
}

void publish_check_name(const std::string& name) {
  SecretRegistry& registry = secret_registry();
  if (!registry.check_names.insert(name).second) return;
  const auto is_in_name = [&name](const Secret& each) { return is_setting_in(name, each); };
  if (std::ranges::none_of(registry.secrets, is_in_name)) return;
  forget_secrets(registry, is_in_name);
  index_secret_texts(registry);
}

void add_secret_file(const std::string& path) {
  if (shows_secrets()) return;
  std::error_code error;
  const std::string real = std::filesystem::weakly_canonical(path, error);
  secret_registry().files.insert(error ? path : real);
}

bool is_secret_file(const std::string& path) {
  return std::ranges::any_of(secret_registry().files, [&path](const std::string& each) {
    return os::is_within(path, each);
  });
}

std::span<const Secret> known_secrets() { return secret_registry().secrets; }

std::span<const SecretText> secret_texts() { return secret_registry().texts; }

std::span<const SecretText* const> secret_texts_with_start(char first) {
  return secret_registry().by_start[static_cast<unsigned char>(first)];
}

}  // namespace piccolo::sim
