#include "piccolo/config/text_input.hpp"

#include <array>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "catch.hpp"
#include "piccolo/core/random.hpp"

using namespace piccolo;
using namespace std::string_literals;

namespace {

using Lines = std::vector<std::string>;

const std::string utf8_mark = "\xEF\xBB\xBF";
const std::string utf16_error = "the file is encoded as UTF-16; save it as UTF-8";

std::string cleaned(std::string_view bytes) {
  const auto text = clean_text(bytes);
  return text ? *text : text.error();
}

// An error is the last element, with its line number.
Lines read_lines(const std::string& bytes, std::size_t bytes_max = 100'000) {
  std::istringstream stream(bytes);
  LineReader reader(stream, bytes_max, "too long");
  Lines lines;
  for (std::string line;;) {
    const auto has_line = reader.next(line);
    if (!has_line) lines.push_back(std::to_string(reader.number()) + ": " + has_line.error());
    if (!has_line.value_or(false)) return lines;
    lines.push_back(line);
    REQUIRE(reader.number() == lines.size());
  }
}

std::string utf16(std::u16string_view text, bool is_big_endian) {
  std::string bytes;
  for (const char16_t unit : text) {
    bytes += static_cast<char>(is_big_endian ? unit >> 8U : unit);
    bytes += static_cast<char>(is_big_endian ? unit : unit >> 8U);
  }
  return bytes;
}

}  // namespace

TEST_CASE("text input: a byte order mark and line ends do not change the lines") {
  constexpr std::array<std::string_view, 3> ends{"\n", "\r\n", "\r"};
  constexpr std::array<std::string_view, 6> letters{"a", " ", "\t", "#", "é", "語"};
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    CAPTURE(seed);
    Draws draws(seed);
    Lines lines(draws.between(1, 20));
    std::string clean;
    std::string bytes = draws.below(2) == 0 ? utf8_mark : "";
    for (std::string& line : lines) {
      for (auto left = draws.below(4); left > 0; --left)
        line += letters[draws.below(letters.size())];
      clean += line;
      bytes += line;
      if (&line == &lines.back() && !line.empty() && draws.below(2) == 0) break;
      const std::string_view end = ends[draws.below(ends.size())];
      bytes += end == "\n" && bytes.ends_with('\r') ? "\r" : end;  // CR and LF are one line end
      clean += '\n';
    }
    REQUIRE(read_lines(bytes) == lines);
    REQUIRE(cleaned(bytes) == clean);
  }
}

TEST_CASE("text input: a line end may be anywhere in the blocks that are read") {
  for (std::size_t size = (16 << 10) - 3; size <= (16 << 10) + 1; ++size) {
    const std::string first(size, 'a');
    for (const char* const end : {"\n", "\r\n", "\r"}) {
      CHECK(read_lines(first + end + "b") == Lines{first, "b"});
      CHECK(read_lines(first + end) == Lines{first});
    }
  }
}

TEST_CASE("text input: an empty file has no lines") {
  CHECK(read_lines("").empty());
  CHECK(read_lines(utf8_mark).empty());
  CHECK(cleaned(utf8_mark).empty());
}

TEST_CASE("text input: the limit counts neither the byte order mark nor the line end") {
  CHECK(read_lines(utf8_mark + "abc\r\nabc\rabcd\nabc", 3) == Lines{"abc", "abc", "3: too long"});
}

TEST_CASE("text input: a line that is too long is not read to its end") {
  std::istringstream stream(std::string(1'000'000, 'a'));
  LineReader reader(stream, 1000, "too long");
  std::string line;
  CHECK_FALSE(reader.next(line).has_value());
  CHECK(stream.rdbuf()->in_avail() > 900'000);
}

TEST_CASE("text input: UTF-16 is named, with and without a byte order mark") {
  for (const std::u16string text :
       {u"a", u"\n", u"[store]\r\n", u"# 設定ファイルの説明です", u"пароль", u"秘密の言葉\r\n"}) {
    for (const bool is_big_endian : {false, true}) {
      for (const std::string& bytes :
           {utf16(text, is_big_endian), utf16(u"\uFEFF" + text, is_big_endian)}) {
        CAPTURE(bytes);
        CHECK(cleaned(bytes) == utf16_error);
        CHECK(read_lines(bytes) == Lines{"1: " + utf16_error});
      }
    }
  }
  CHECK(cleaned("\xFF\xFE\0\0a\0\0\0"s) == "the file is encoded as UTF-32; save it as UTF-8");
}

TEST_CASE("text input: other files are not taken for UTF-16") {
  for (const std::string& bytes : {std::string(100, '\0'), "one NUL.\0\n"s, "caf\xE9\n"s,
                                   "\t\t\n\n"s, "\177ELF\x02\x01\x01\0\0\0"s}) {
    CHECK(cleaned(bytes) == bytes);
  }
}
