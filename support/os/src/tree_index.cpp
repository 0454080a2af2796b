#include "piccolo/os/tree_index.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <charconv>
#include <iterator>
#include <ranges>
#include <span>
#include <utility>

namespace piccolo::os {
namespace {

using Fields = std::span<const std::string>;

template <class Number>
bool read_number(std::string_view text, Number& number, int base = 10) noexcept {
  const char* const end = text.data() + text.size();
  // NOLINTNEXTLINE(bugprone-suspicious-stringview-data-usage): `end` limits it
  const auto [stop, error] = std::from_chars(text.data(), end, number, base);
  return error == std::errc() && stop == end;
}

bool is_file_name(std::string_view name) noexcept {
  return !name.empty() && name != "." && name != ".." && !name.contains('/');
}

bool add_entry(TreeIndex& index, const std::string& path, Fields fields) {
  TreeEntry entry;
  const bool has_owner = fields.size() == 6 && read_number(fields[4], entry.user) &&
                         read_number(fields[5], entry.group);
  if ((fields.size() != 4 && !has_owner) || !read_number(fields[0], entry.mode, 8) ||
      !read_number(fields[1], entry.size) || !read_number(fields[2], entry.modified))
    return false;
  entry.link_target = fields[3];
  if (S_ISLNK(entry.mode) == entry.link_target.empty() || entry.size > INT64_MAX) return false;
  index.entries[path] = std::move(entry);
  return true;
}

bool add_listing(TreeIndex& index, const std::string& path, Fields fields) {
  std::vector<TreeName> names;
  for (; fields.size() >= 2; fields = fields.subspan(2)) {
    TreeName each{fields[1]};
    if (!read_number(fields[0], each.type, 8) || !is_file_name(each.name)) return false;
    if (!names.empty() && names.back().name >= each.name) return false;
    names.push_back(std::move(each));
  }
  if (!fields.empty()) return false;
  index.listings[path] = std::move(names);
  return true;
}

bool add_content(TreeIndex& index, const std::string& path, Fields fields) {
  TreeContent content;
  if (fields.size() != 4 || !read_number(fields[0], content.error) || content.error < 0 ||
      !read_number(fields[1], content.size) || !read_number(fields[2], content.version))
    return false;
  content.file = fields[3];
  index.contents[path] = std::move(content);
  return true;
}

}  // namespace

std::string TreeIndex::to_text() const {
  std::string text;
  const auto out = std::back_inserter(text);
  for (const auto& [path, entry] : entries) {
    if (entry) {
      fmt::format_to(out, "entry\t{}\t{:o}\t{}\t{}\t{}", escape_field(path), entry->mode,
                     entry->size, entry->modified, escape_field(entry->link_target));
      if (entry->user != 0 || entry->group != 0)
        fmt::format_to(out, "\t{}\t{}", entry->user, entry->group);
      text += '\n';
    } else {
      fmt::format_to(out, "absent\t{}\n", escape_field(path));
    }
  }
  for (const auto& [path, names] : listings) {
    text += "listing\t" + escape_field(path);
    for (const TreeName& each : names)
      fmt::format_to(out, "\t{:o}\t{}", each.type, escape_field(each.name));
    text += '\n';
  }
  for (const auto& [path, count] : subdirectories)
    fmt::format_to(out, "subdirectories\t{}\t{}\n", escape_field(path), count);
  for (const auto& [path, content] : contents) {
    fmt::format_to(out, "content\t{}\t{}\t{}\t{}\t{}\n", escape_field(path), content.error,
                   content.size, content.version, escape_field(content.file));
  }
  return text;
}

bool TreeIndex::add_line(std::string_view line) {
  std::vector<std::string> fields;
  for (const auto part : std::views::split(line, '\t')) {
    std::optional<std::string> field = unescape_field(std::string_view(part));
    if (!field) return false;
    fields.push_back(std::move(*field));
  }
  if (fields.size() < 2 || !is_tree_path(fields[1])) return false;
  const std::string& kind = fields[0];
  const std::string& path = fields[1];
  const Fields rest = Fields(fields).subspan(2);
  if (kind == "entry") return add_entry(*this, path, rest);
  if (kind == "listing") return add_listing(*this, path, rest);
  if (kind == "content") return add_content(*this, path, rest);
  if (kind == "subdirectories")
    return rest.size() == 1 && read_number(rest[0], subdirectories[path]);
  if (kind != "absent" || !rest.empty()) return false;
  entries[path].reset();
  return true;
}

std::string escape_field(std::string_view bytes) {
  std::string text;
  for (const char each : bytes) {
    const auto byte = static_cast<unsigned char>(each);
    if (byte >= ' ' && byte <= '~' && byte != '%') {
      text += each;
    } else {
      text += fmt::format("%{:02X}", byte);
    }
  }
  return text;
}

std::optional<std::string> unescape_field(std::string_view text) {
  std::string bytes;
  for (std::size_t at = 0; at < text.size(); ++at) {
    auto byte = static_cast<unsigned char>(text[at]);
    if (byte == '%') {
      if (text.size() - at < 3 || !read_number(text.substr(at + 1, 2), byte, 16))
        return std::nullopt;
      at += 2;
    }
    if (byte == 0) return std::nullopt;
    bytes += static_cast<char>(byte);
  }
  return bytes;
}

bool is_tree_path(std::string_view path) noexcept {
  if (!path.starts_with('/')) return false;
  return std::ranges::all_of(std::views::split(path.substr(1), '/'),
                             [](const auto name) { return is_file_name(std::string_view(name)); });
}

}  // namespace piccolo::os
