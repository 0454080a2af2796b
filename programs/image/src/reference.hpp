#pragma once

// The name of an image in a registry, with Docker's grammar and defaults.

#include <optional>
#include <string>
#include <string_view>

namespace piccolo::image {

struct Reference {
  std::string registry;    // "docker.io"
  std::string repository;  // "library/postgres"
  std::string tag;         // "latest" if there is none
  std::string digest;      // or empty

  // Accepts any bytes.
  static std::optional<Reference> parse(std::string_view text);

  // "docker.io/library/postgres:17". A digest replaces the tag.
  std::string text() const;
  bool is_on_loopback() const;

  bool operator==(const Reference&) const = default;
};

// With `pin` as its digest, unless that is empty or it has one. Throws ImageError.
Reference pinned_reference(std::string_view text, const std::string& pin);

}  // namespace piccolo::image
