#include "piccolo/os/disk_cache.hpp"

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "piccolo/core/detail/packing.hpp"
#include "piccolo/os/digests.hpp"
#include "piccolo/os/machine_tree.hpp"
#include "property.hpp"
#include "temporary_folder.hpp"

namespace piccolo::os {
namespace {

TEST_CASE("disk cache: an entry is read as it was written, or not at all") {
  const TemporaryFolder root;
  DiskCache cache(std::filesystem::path(root.path()) / "a/b/c");
  rc::prop("any change of one byte, or of the length", [&](const std::string& key,
                                                           const std::string& value) {
    RC_ASSERT(cache.clear());
    cache.store(key, value);
    RC_ASSERT(cache.find(key).value() == value);
    RC_ASSERT(!cache.find(key + " "));
    const std::string path = std::filesystem::directory_iterator(cache.directory())->path();
    std::string bytes = MachineTree().read(path, SIZE_MAX).value();
    const std::size_t at = *rc::gen::resize(100, rc::gen::inRange<std::size_t>(0, bytes.size()));
    const std::string longer = bytes + '\0';
    bytes[at] = *rc::gen::distinctFrom(bytes[at]);
    for (const std::string& damaged : {bytes, bytes.substr(0, at), longer}) {
      std::ofstream(path) << damaged;
      RC_ASSERT(!cache.find(key));
    }
  });
}

TEST_CASE("disk cache: it stays within its limit") {
  constexpr std::uint64_t limit = 1U << 20U;
  const TemporaryFolder root;
  DiskCache cache(std::filesystem::path(root.path()) / "a/b/c", limit);
  for (std::size_t size = 1; size < limit / 4; size += size / 16 + 1) {
    cache.store(std::to_string(size), std::string(size, 'x'));
    REQUIRE(cache.find(std::to_string(size)).has_value());
    REQUIRE(cache.used_bytes() <= limit);
  }
  CHECK(cache.used_bytes() > limit / 2);
  cache.store("large", std::string(limit / 2, 'x'));
  CHECK_FALSE(cache.find("large").has_value());
}

TEST_CASE("a file has the digest of its content, also after a change") {
  const TemporaryFolder root;
  const std::string path = std::filesystem::path(root.path()) / "file";
  for (const std::size_t size : {0U, 1U, 1U << 20U, (2U << 20U) + 1}) {
    const std::string content(size, 'x');
    std::ofstream(path) << content;
    CHECK(digest_of_file(path) == digest_of_content(std::as_bytes(std::span(content))));
  }
}

struct PackedSample {
  template <class Packing>
  void transfer(Packing& packing) {
    packing(flag, number, numbers, names, texts);
  }
  bool operator==(const PackedSample&) const = default;

  bool flag = false;
  std::optional<std::int64_t> number;
  std::vector<std::uint32_t> numbers;
  std::set<std::string> names;
  std::map<std::string, std::string> texts;
};

TEST_CASE("packed values are unpacked as they were, and other bytes do no harm") {
  rc::prop("any values",
           [](bool flag, const std::vector<std::uint32_t>& numbers, const std::string& text) {
             PackedSample sample{flag, std::nullopt, numbers, {text, "a"}, {{text, "b"}}};
             if (flag) sample.number = -1;
             piccolo::detail::Packer out;
             sample.transfer(out);
             const auto unpacked = [](const std::string& bytes) {
               PackedSample read;
               piccolo::detail::Unpacker in(bytes);
               read.transfer(in);
               return in.is_complete() ? std::optional(read) : std::nullopt;
             };
             RC_ASSERT(bool(unpacked(out.bytes) == sample));
             RC_ASSERT(!unpacked(out.bytes + " ").has_value());
             const std::size_t at =
                 *rc::gen::resize(100, rc::gen::inRange<std::size_t>(0, out.bytes.size()));
             RC_ASSERT(!unpacked(out.bytes.substr(0, at)).has_value());
             out.bytes[at] = *rc::gen::distinctFrom(out.bytes[at]);
             RC_ASSERT(unpacked(out.bytes).value_or(sample).numbers.size() < out.bytes.size());
           });
}

}  // namespace
}  // namespace piccolo::os
