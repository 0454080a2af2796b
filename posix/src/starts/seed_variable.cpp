#include "starts/seed_variable.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <span>

#include "image/late_strings.hpp"
#include "machine/guard.hpp"
#include "memory/memory_use.hpp"

namespace piccolo::posix {
namespace {

constexpr std::string_view seed_prefix = "PICCOLO_SEED=";
constexpr std::string_view seed_name = seed_prefix.substr(0, seed_prefix.size() - 1);
// As long as the largest seed.
constexpr std::string_view seed_placeholder = "18361749205836471903";

bool is_seed(std::string_view variable) noexcept {
  return variable.starts_with(seed_prefix) &&
         variable.size() <= seed_prefix.size() + seed_placeholder.size();
}

// Of the value in the environment on the first stack; 0 if there is none.
std::uint64_t address_of_seed(const Process& process) {
  const auto& environment = process.started_with.environment;
  const auto found = std::ranges::find_if(environment, is_seed);
  if (found == environment.end()) return 0;
  const auto index = static_cast<std::size_t>(found - environment.begin());
  return address_of_variable(process.memory->arguments.begin, process.started_with, index) +
         seed_prefix.size();
}

// The addresses at which the program's data has these bytes.
std::vector<std::uint64_t> find_in_data(AddressSpace& memory, std::string_view wanted) {
  std::vector<std::uint64_t> found;
  for (const auto& [begin, area] : memory.areas().map()) {
    const std::uint64_t shift = area.parked == 0 ? 0 : area.parked - begin;
    for (const Extent pages : data_pages(begin, area)) {
      std::span<const std::byte> rest = bytes_at(pages.begin, pages.size());
      while (const void* at = ::memmem(rest.data(), rest.size(), wanted.data(), wanted.size())) {
        rest = {static_cast<const std::byte*>(at) + 1, rest.data() + rest.size()};
        found.push_back(pages.end - rest.size() - 1 - shift);
      }
    }
  }
  return found;
}

// CPython copies the environment at its start. In all versions, the header of a `bytes` or `str`
// object has the length, and then the hash, which is -1 until it is needed.
std::optional<SeedCopy> as_python_object(Process& process, std::uint64_t text_at) {
  constexpr std::uint64_t word = 8;
  for (std::uint64_t at = text_at - 2 * word; at >= text_at - 4 * word; at -= word) {
    if (process.read_value<std::uint64_t>(at) == seed_placeholder.size() &&
        process.read_value<std::int64_t>(at + word) == -1)
      return SeedCopy{text_at, at};
  }
  return std::nullopt;
}

// In UTF-16, in UTF-32, as a 64-bit number, and as the 30-bit digits of CPython's numbers.
std::array<std::string, 4> converted_placeholders() {
  std::array<std::string, 4> forms;
  for (const char digit : seed_placeholder) {
    forms[0].append(1, digit).append(1, '\0');
    forms[1].append(1, digit).append(3, '\0');
  }
  const std::uint64_t number = std::stoull(std::string(seed_placeholder));
  constexpr std::uint64_t digit_mask = (1U << 30U) - 1;
  const std::uint64_t low_digits = (number & digit_mask) | (number >> 30U & digit_mask) << 32U;
  forms[2].assign(reinterpret_cast<const char*>(&number), sizeof number);
  forms[3].assign(reinterpret_cast<const char*>(&low_digits), sizeof low_digits);
  return forms;
}

}  // namespace

void SeedMentions::search(std::string_view part) {
  const std::size_t overlap = seed_name.size() - 1;
  tail_ += part.substr(0, overlap);
  has_found_ = has_found_ || tail_.contains(seed_name) ||
               ::memmem(part.data(), part.size(), seed_name.data(), seed_name.size()) != nullptr;
  if (part.size() > overlap) tail_ = part.substr(part.size() - overlap);
  tail_.erase(0, tail_.size() - std::min(tail_.size(), overlap));
}

void SeedMentions::search_opened(std::string_view name, StoredInode& file) {
  for (const std::string_view archive : {".zip", ".pyz", ".egg", ".whl"})
    has_found_ = has_found_ || name.ends_with(archive);  // it may be compressed
  if (file.metadata.origin.is_installed || !(name.contains(".so") || name.ends_with(".node")))
    return;
  std::string part(std::size_t{1} << 20U, '\0');
  for (std::uint64_t at = 0; at < file.cache.size(); at += part.size()) {
    const std::int64_t got = file.cache.read(nullptr, at, std::as_writable_bytes(std::span(part)));
    if (got > 0) search(std::string_view(part).substr(0, static_cast<std::size_t>(got)));
  }
}

std::vector<std::string> without_seed(std::vector<std::string> environment) {
  std::ranges::replace_if(environment, is_seed, std::string(seed_prefix));
  return environment;
}

void write_seed_placeholder(Process& process) {
  if (const std::uint64_t address = address_of_seed(process); address != 0)
    process.write(address, std::as_bytes(std::span(seed_placeholder)));
}

std::optional<std::vector<SeedCopy>> find_seed_copies(Process& process) {
  std::vector<SeedCopy> copies;
  const std::uint64_t original = address_of_seed(process);
  if (original == 0) return copies;
  for (const std::uint64_t address : find_in_data(*process.memory, seed_placeholder)) {
    const auto copy = address == original ? SeedCopy{address} : as_python_object(process, address);
    if (!copy) return std::nullopt;
    copies.push_back(*copy);
  }
  for (const std::string& each : converted_placeholders()) {
    if (!find_in_data(*process.memory, each).empty()) return std::nullopt;
  }
  return copies;
}

void write_seed(Process& process, const std::vector<SeedCopy>& copies) {
  if (copies.empty()) return;
  std::string value =
      std::ranges::find_if(process.started_with.environment, is_seed)->substr(seed_prefix.size());
  const std::uint64_t length = value.size();
  value.resize(seed_placeholder.size());
  for (const SeedCopy& each : copies) {
    process.write(each.text_at, std::as_bytes(std::span(value)));
    if (each.length_at != 0) process.write_value(each.length_at, length);
  }
}

}  // namespace piccolo::posix
