#pragma once

// Checksums of real files, which detect a change but not a forgery.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>

namespace piccolo::os {

// Nothing for what is not a readable regular file. A thread reads a large file only once, until its
// status changes. Repro files have these digests, so they must stay the same.
std::optional<std::uint64_t> digest_of_file(int descriptor);
std::optional<std::uint64_t> digest_of_file(const std::string& path);
// That of a file with this content.
std::uint64_t digest_of_content(std::span<const std::byte> content) noexcept;

// Of this executable and of the libraries that it has loaded at the first call.
std::uint64_t build_digest();

}  // namespace piccolo::os
