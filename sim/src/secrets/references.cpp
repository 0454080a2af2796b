#include "secrets/references.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <climits>
#include <filesystem>
#include <set>

#include "piccolo/config/quantities.hpp"
#include "piccolo/config/toml.hpp"
#include "scenario/toml_writer.hpp"
#include "secrets/masking.hpp"
#include "secrets/secret_texts.hpp"

namespace piccolo::sim {
namespace {

std::string reference_to(const Secret& secret, std::string_view part) {
  if (part == secret.value) return fmt::format("{}{}}}", secret_reference_start, secret.name);
  return fmt::format("{}{}:{}:{}}}", secret_reference_start, secret.name, secret.value.find(part),
                     part.size());
}

// If the text has escapes, they remain between references to the parts of the value.
std::string references_for(const Secret& secret, std::string_view text) {
  if (secret.value.contains(text)) return reference_to(secret, text);
  std::string result;
  while (!text.empty()) {
    std::size_t length = 0;
    while (length < text.size() && secret.value.contains(text.substr(0, length + 1))) ++length;
    result += length > 0 ? reference_to(secret, text.substr(0, length)) : std::string(1, text[0]);
    text.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return result;
}

// With its quotes.
std::string_view first_toml_string(std::string_view text) {
  std::size_t end = 1;
  while (end < text.size() && text[end] != '"') end += text[end] == '\\' ? 2U : 1U;
  return text.substr(0, end + 1);
}

class ReferenceWriter {
 public:
  ReferenceWriter(const std::string& directory, const std::function<bool(const Secret&)>& stays)
      : directory_(directory), stays_(stays) {}

  std::string line(std::string_view text) {
    if (text.starts_with('#')) return "#" + without_secrets(text.substr(1));
    std::string result;
    const std::string_view key = text.substr(0, text.find_first_of(" \"["));
    const std::string referring = refer(key, "");
    result += referring == key ? referring : toml_string(referring);
    text.remove_prefix(key.size());
    for (std::size_t at = text.find('"'); at != std::string_view::npos; at = text.find('"')) {
      const std::string_view quoted = first_toml_string(text.substr(at));
      const auto parsed = parse_toml(fmt::format("key = {}", quoted));
      result += text.substr(0, at);
      result += parsed ? toml_string(refer(parsed->items.front().text, key)) : std::string(quoted);
      text.remove_prefix(at + quoted.size());
    }
    return result.append(text);
  }

  // It also lists the files of secrets, so that a replay keeps them out of its outputs too.
  ReferringText finish(std::string text) const {
    std::string section;
    std::vector<std::string> names;
    for (const Secret& each : known_secrets()) {
      const bool is_referred = referred_.contains(each.name);
      const bool has_value = is_referred && stays_ && stays_(each);
      if (is_referred && !has_value) names.push_back(each.name);
      if (!is_referred && !needs_listing(each, text)) continue;
      section += fmt::format("{} = {{ {}{} }}\n", each.name, source_text(each.source),
                             has_value ? ", value = " + toml_string(each.value) : "");
    }
    if (!section.empty()) text += "\n[secrets]\n" + section;
    return {std::move(text), std::move(names)};
  }

 private:
  // A replay finds credential stores and `.env` by their names. Another file of variables only
  // matters if a program has read it, so that it has a digest.
  bool needs_listing(const Secret& secret, std::string_view toml) const {
    const std::filesystem::path file = secret.source.file;
    if (secret.source.variable.empty()) return secret.credentials.empty();
    return !file.empty() && file.filename() != ".env" &&
           toml.contains("\n" + path_text(file) + " = ");
  }

  std::string refer(std::string_view text, std::string_view key) {
    for (const Secret& each : known_secrets()) {  // however short it is
      if (key != "files" || !each.is_declared || each.value != text) continue;
      referred_.insert(each.name);
      return reference_to(each, text);
    }
    std::string result;
    std::size_t copied = 0;
    for (SecretMatch match : find_secrets(text, key == "command" || key == "entrypoint")) {
      const Secret& secret = known_secrets()[match.found->secret];
      if (match.begin < copied) continue;
      // With the quotes and blanks at the ends of the value.
      const std::size_t before = secret.value.find(match.found->text);
      if (before <= match.begin - copied &&
          text.substr(match.begin - before).starts_with(secret.value))
        match = {match.begin - before, match.begin - before + secret.value.size()};
      referred_.insert(secret.name);
      result += text.substr(copied, match.begin - copied);
      result += references_for(secret, text.substr(match.begin, match.end - match.begin));
      copied = match.end;
    }
    return result.append(text.substr(copied));
  }

  std::string path_text(const std::filesystem::path& path) const {
    return toml_string((directory_.empty() ? path : path.lexically_proximate(directory_)).native());
  }

  std::string source_text(const SecretSource& source) const {
    std::vector<std::string> keys;
    std::vector<std::string> context;
    context.reserve(source.context.size());
    for (const std::string& each : source.context) context.push_back(path_text(each));
    if (!source.variable.empty()) keys.push_back("variable = " + toml_string(source.variable));
    if (!source.file.empty()) keys.push_back("file = " + path_text(source.file));
    if (!context.empty()) keys.push_back(fmt::format("context = [{}]", fmt::join(context, ", ")));
    if (source.is_raw) keys.emplace_back("raw = true");
    return fmt::format("{}", fmt::join(keys, ", "));
  }

  const std::string& directory_;
  const std::function<bool(const Secret&)>& stays_;
  std::set<std::string> referred_;
};

}  // namespace

ReferringText with_references(std::string_view toml, const std::string& directory,
                              const std::function<bool(const Secret&)>& stays) {
  if (known_secrets().empty()) return {std::string(toml), {}};
  ReferenceWriter writer(directory, stays);
  std::string text;
  while (!toml.empty()) {
    const std::string_view line = toml.substr(0, toml.find('\n'));
    text += writer.line(line) + "\n";
    toml.remove_prefix(std::min(line.size() + 1, toml.size()));
  }
  return writer.finish(std::move(text));
}

std::string with_secret_values(
    std::string_view text,
    const std::function<std::optional<std::string_view>(std::string_view name)>& value_of) {
  std::string result;
  for (;;) {
    const std::size_t at = text.find(secret_reference_start);
    const std::size_t end = text.find('}', at);
    if (end == std::string_view::npos) return result.append(text);
    const std::size_t inside = at + secret_reference_start.size();
    const auto fields = fields_between(text.substr(inside, end - inside), ":");
    const bool is_part = fields.size() == 3;
    const auto offset = is_part ? parse_number(fields[1], 0, UINT_MAX) : std::optional(0U);
    const auto length = is_part ? parse_number(fields[2], 0, UINT_MAX) : std::optional(UINT_MAX);
    const auto value = is_part || fields.size() == 1 ? value_of(fields.front()) : std::nullopt;
    if (value && offset && length) {
      result.append(text.substr(0, at));
      result.append(value->substr(std::min<std::size_t>(*offset, value->size()), *length));
      text.remove_prefix(end + 1);
    } else {
      result.append(text.substr(0, inside));
      text.remove_prefix(inside);
    }
  }
}

}  // namespace piccolo::sim
