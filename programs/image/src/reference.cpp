#include "reference.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "piccolo/image/error.hpp"
#include "sha256.hpp"

namespace piccolo::image {
namespace {

bool is_small_or_digit(char each) noexcept {
  return (each >= 'a' && each <= 'z') || (each >= '0' && each <= '9');
}

bool is_capital(char each) noexcept { return each >= 'A' && each <= 'Z'; }

// Letters, digits and `others`, but not `.` or `-` at its start.
bool is_word(std::string_view text, std::string_view others) noexcept {
  return !text.empty() && text[0] != '.' && text[0] != '-' &&
         std::ranges::all_of(text, [others](char each) {
           return is_small_or_digit(each) || is_capital(each) || others.contains(each);
         });
}

bool is_repository(std::string_view text) noexcept {
  return !text.empty() && std::ranges::all_of(std::views::split(text, '/'), [](const auto part) {
    const std::string_view name(part);
    return is_word(name, "._-") && std::ranges::none_of(name, is_capital) &&
           is_small_or_digit(name.front()) && is_small_or_digit(name.back());
  });
}

}  // namespace

std::optional<Reference> Reference::parse(std::string_view text) {
  constexpr std::size_t name_max = 255;
  constexpr std::size_t tag_max = 128;
  Reference found{"docker.io", "", "latest", ""};
  if (const std::size_t at = text.find('@'); at != std::string_view::npos) {
    found.digest = text.substr(at + 1);
    if (!is_digest(found.digest)) return std::nullopt;
    text = text.substr(0, at);
  }
  if (const std::size_t at = text.find_last_of(":/");
      at != std::string_view::npos && text[at] == ':') {
    found.tag = text.substr(at + 1);
    text = text.substr(0, at);
  }
  const std::string_view first = text.substr(0, text.find('/'));
  if (first != text && (first == "localhost" || first.contains('.') || first.contains(':'))) {
    if (first != "index.docker.io") found.registry = first;
    text.remove_prefix(first.size() + 1);
  }
  if (!is_repository(text) || !is_word(found.registry, ".-:[]") || !is_word(found.tag, "._-") ||
      text.size() > name_max || found.tag.size() > tag_max)
    return std::nullopt;
  const bool is_official = found.registry == "docker.io" && !text.contains('/');
  found.repository = fmt::format("{}{}", is_official ? "library/" : "", text);
  return found;
}

std::string Reference::text() const {
  return fmt::format("{}/{}{}", registry, repository, digest.empty() ? ":" + tag : "@" + digest);
}

bool Reference::is_on_loopback() const {
  const std::string host = registry.substr(0, registry.find(':'));
  in_addr address{};
  return host == "localhost" || registry.starts_with("[::1]") ||
         (host.starts_with("127.") && ::inet_pton(AF_INET, host.c_str(), &address) == 1);
}

Reference pinned_reference(std::string_view text, const std::string& pin) {
  std::optional<Reference> found = Reference::parse(text);
  if (!found) {
    throw ImageError(
        "is not a valid reference; write NAME, NAME:TAG or NAME@sha256:DIGEST with NAME in lower "
        "case, or a path that begins with ./ or /");
  }
  if (found->digest.empty()) found->digest = pin;
  return std::move(*found);
}

}  // namespace piccolo::image
