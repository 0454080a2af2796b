#include <string>

#include "bundle.hpp"
#include "property.hpp"

namespace piccolo::bundle {
namespace {

Bundle sample(const std::string& repro) {
  Bundle bundle;
  bundle.project = {"/a b/tests", "/a b"};
  bundle.programs_file = "/a b/tests/piccolo.toml";
  bundle.repro = repro;
  bundle.left_out = {"/home/k\ney"};
  bundle.files.contents["/a b/f"] = {0, "xxh3:1", 3, 0};
  return bundle;
}

TEST_CASE("the index of a bundle is read as it was written, or refused") {
  rc::prop("any change of one byte", [](const std::string& repro) {
    const Bundle bundle = sample(repro);
    std::string text = index_text(bundle);
    const auto read = parse_index(text, repro);
    RC_ASSERT(read.has_value());
    RC_ASSERT(index_text(*read) == text);
    RC_ASSERT(!parse_index(text, repro + " ").has_value());
    const std::size_t at = *rc::gen::resize(100, rc::gen::inRange<std::size_t>(0, text.size()));
    RC_ASSERT(!parse_index(text.substr(0, at), repro).has_value());
    text[at] = *rc::gen::distinctFrom(text[at]);
    RC_ASSERT(!parse_index(text, repro).has_value());
  });
}

TEST_CASE("an index that announces too much is refused before any file is read") {
  Bundle bundle = sample("");
  bundle.files.contents["/b"].size = UINT64_MAX;  // the sum would overflow
  const auto read = parse_index(index_text(bundle), "");
  REQUIRE_FALSE(read.has_value());
  CHECK(read.error() == "it is too large: it has more than 2 GiB of files");
}

}  // namespace
}  // namespace piccolo::bundle
