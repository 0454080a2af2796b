#include <fmt/format.h>

#include <numeric>
#include <string>

#include "any_image.hpp"
#include "property.hpp"
#include "reference.hpp"

namespace piccolo::image {
namespace {

std::string tar_member(const std::string& path, char type, const std::string& link,
                       const std::string& content) {
  std::string header(512, '\0');
  const auto put = [&header](std::size_t at, const std::string& text) {
    header.replace(at, text.size(), text);
  };
  put(0, path);
  put(100,
      fmt::format("0000644 0000001 0000002 {:011o} 00000000003         {}", content.size(), type));
  put(157, link);
  put(257, "ustar");
  put(263, "00");
  put(148, fmt::format("{:07o}", std::accumulate(header.begin(), header.end(), 0)));
  return header + content + std::string((512 - content.size() % 512) % 512, '\0');
}

std::string random_path() {
  const auto name = rc::gen::element<std::string>("a", "b", "a", "b", "..", ".", "", ".wh.a",
                                                  ".wh..wh..opq", ".wh..", ".wh...", "\n");
  std::string path = *name;
  for (int more = *rc::gen::element(0, 1, 2, 3); more > 0; --more) path += "/" + *name;
  return path;
}

std::string with_random_edits(std::string text) {
  for (int edits = *rc::gen::element(1, 1, 2, 5); edits > 0; --edits) {
    const std::size_t at = *rc::gen::resize(100, rc::gen::inRange<std::size_t>(0, text.size() + 1));
    text.replace(at, *rc::gen::element<std::size_t>(0, 1, 1, 7, 4000),
                 *rc::gen::element<std::string>("", "\"", "[", "}", "null", "-1", "/", ":", "\x80",
                                                "7", "@", std::string(1, '\0')));
  }
  return text;
}

TEST_CASE("any stack of layers gives a valid tree, or one line of error") {
  int accepted = 0;
  rc::prop("random members, and damage to them", [&accepted] {
    std::string bytes;
    for (int members = *rc::gen::inRange(1, 14); members > 0; --members) {
      const char type = *rc::gen::element('0', '0', '0', '5', '5', '5', '2', '2', '1', '6');
      bytes += tar_member("d/" + random_path(), type, random_path(), type == '0' ? "text" : "");
      if (*rc::gen::element(true, false, false)) bytes += "\xff\xff";
    }
    accepted += check_layers(bytes) ? 1 : 0;
    check_layers(with_random_edits(bytes));
  });
  CHECK(accepted > 0);
}

TEST_CASE("an archive that ends within a member is refused, but its padding may be missing") {
  const std::string archive = tar_member("a", '0', "", std::string(600, 'x'));
  for (std::size_t size = 1; size <= archive.size(); size += size < 1100 ? 37 : 1) {
    CAPTURE(size);
    CHECK(check_layers(archive.substr(0, size)) == (size >= 512 + 600));
  }
}

TEST_CASE("any manifests give an image, or one line of error") {
  const std::string common =
      "blobs/sha256/$0\nlayer\nblobs/sha256/$1\n"
      R"({"architecture":"amd64","config":{"Cmd":["a"],"User":"u"},"rootfs":{"diff_ids":["sha256:$0"]}})"
      "\nblobs/sha256/$2\n"
      R"({"config":{"digest":"sha256:$1"},"layers":[{"digest":"sha256:$0","size":5}]})"
      "\n";
  for (const char* const top :
       {"index.json\n"
        R"({"manifests":[{"digest":"sha256:$2","platform":{"architecture":"amd64"}}]})",
        "manifest.json\n"
        R"([{"Config":"blobs/sha256/$1","RepoTags":["a:1"],"Layers":["blobs/sha256/$0"]}])"}) {
    CHECK(check_manifests(common + top));
    rc::prop("random edits", [&] { check_manifests(with_random_edits(common + top)); });
  }
}

TEST_CASE("a reference has Docker's defaults") {
  const std::string digest = "sha256:" + std::string(64, 'a');
  const auto full = [](const std::string& text) { return Reference::parse(text).value().text(); };
  CHECK(full("postgres") == "docker.io/library/postgres:latest");
  CHECK(full("index.docker.io/bitnami/redis:7.2-Alpine_1") ==
        "docker.io/bitnami/redis:7.2-Alpine_1");
  CHECK(full("localhost/a__b") == "localhost/a__b:latest");
  CHECK(full("host:5000/a/b:1@" + digest) == "host:5000/a/b@" + digest);
  for (const char* const each : {"", "Postgres", "-a", "a:", "a b", "a//b", "a@sha256:1", "a:-1"})
    CHECK_FALSE(check_reference(each));
  for (const char* const each : {"127.0.0.1:5000/a", "localhost/a", "[::1]:80/a"})
    CHECK(Reference::parse(each).value().is_on_loopback());
  for (const char* const each : {"127.0.0.1.example/a", "localhost.example/a", "localhost:5000"})
    CHECK_FALSE(Reference::parse(each).value().is_on_loopback());
  rc::prop("random edits",
           [&] { check_reference(with_random_edits("h.example:1/a/b:t@" + digest)); });
}

TEST_CASE("any piccolo.lock gives pins, or one line of error") {
  const std::string text =
      "\xef\xbb\xbf[images]\r\n\"a:1\" = \"sha256:" + std::string(64, '0') + "\"\r\n";
  CHECK(check_pins(text));
  rc::prop("random edits", [&] { check_pins(with_random_edits(text)); });
}

}  // namespace
}  // namespace piccolo::image
