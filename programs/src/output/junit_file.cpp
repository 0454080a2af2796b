#include "junit_file.hpp"

#include <expat.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <memory>

#include "checks/fail_line.hpp"
#include "piccolo/config/printable.hpp"
#include "secrets/masking.hpp"

namespace piccolo::programs {
namespace {

bool is_latin1(std::string_view xml) { return xml.substr(0, xml.find('>')).contains("-8859-1"); }

// XML also forbids references to most control characters, but runners write `&#27;` for a colour.
std::string with_control_references_resolved(std::string_view xml) {
  std::string text;
  for (std::size_t at = xml.find("&#"); at != std::string_view::npos; at = xml.find("&#")) {
    text += xml.substr(0, at);
    xml.remove_prefix(at);
    const bool is_hex = xml.starts_with("&#x");
    const char* const limit = xml.data() + xml.size();
    unsigned code = 0;
    const auto [end, error] =
        std::from_chars(xml.data() + (is_hex ? 3 : 2), limit, code, is_hex ? 16 : 10);
    const std::string_view rest(end, limit);
    const bool is_control =
        error == std::errc() && rest.starts_with(';') && code < ' ' && code != '\n';
    text += is_control ? static_cast<char>(code) : '&';
    xml = is_control ? rest.substr(1) : xml.substr(1);
  }
  return text.append(xml);
}

// CTest spells out the escape character with which a colour begins.
std::string with_escapes_restored(std::string_view xml) {
  constexpr std::string_view spelled = "[NON-XML-CHAR-0x1B]";
  std::string text;
  for (std::size_t at = xml.find(spelled); at != std::string_view::npos; at = xml.find(spelled)) {
    text.append(xml.substr(0, at)) += '\x1b';
    xml.remove_prefix(at + spelled.size());
  }
  return text.append(xml);
}

// Runners copy the output of tests into the file, with bytes that XML forbids.
std::string with_legal_characters(std::string_view xml) {
  if (xml.starts_with("\xff\xfe") || xml.starts_with("\xfe\xff")) return std::string(xml);
  xml.remove_prefix(std::min(xml.size(), xml.find_first_not_of(" \t\r\n")));
  std::string text = without_colours(with_control_references_resolved(with_escapes_restored(xml)));
  std::ranges::replace(text, '\t', ' ');
  std::erase(text, '\r');
  return is_latin1(xml) ? text : printable_lines(text);
}

std::string attribute(const char** pairs, std::string_view name) {
  for (; *pairs != nullptr; pairs += 2) {
    if (*pairs == name) return pairs[1];
  }
  return {};
}

// Seconds. Depending on the locale, Surefire writes "1,234.5" or "0,25".
Duration time_of_case(std::string text) {
  constexpr double seconds_max = 1e6;
  if (text.contains('.')) std::erase(text, ',');
  std::ranges::replace(text, ',', '.');
  double seconds = 0;
  std::from_chars(text.data(), text.data() + text.size(), seconds);
  if (std::isnan(seconds) || seconds < 0 || seconds > seconds_max) return Duration(0);
  return std::chrono::round<Duration>(std::chrono::duration<double>(seconds));
}

// Surefire and nextest keep the tries of a case that they have repeated, even if the last one
// passes.
bool is_failure_element(std::string_view element) {
  constexpr std::array<std::string_view, 6> names{"failure",    "error",        "flakyFailure",
                                                  "flakyError", "rerunFailure", "rerunError"};
  return std::ranges::count(names, element) > 0;
}

std::uint64_t line_number(XML_Parser parser) {
#if XML_MAJOR_VERSION > 2 || XML_MINOR_VERSION >= 9
  return XML_GetCurrentLineNumber64(parser);
#else
  return XML_GetCurrentLineNumber(parser);
#endif
}

// CTest also reports a test as skipped if it could not start it.
bool is_reason_to_skip(std::string_view message) {
  return message.empty() || message.starts_with("SKIP_") || message == "Disabled";
}

class JunitReader {
 public:
  bool has_other_root() const noexcept { return has_other_root_; }
  bool has_suite_as_root() const noexcept { return has_suite_as_root_; }

  std::expected<JunitFile, std::string> read(const std::string& xml) {
    XML_ParserStruct* const parser = parser_.get();
    if (parser == nullptr) throw std::bad_alloc();
    // Declarations such as `utf8` or `windows-1252` are unknown to Expat. It still obeys a BOM.
    if (!is_latin1(xml)) XML_SetEncoding(parser, "UTF-8");
    XML_SetUserData(parser, this);
    XML_SetElementHandler(
        parser,
        [](void* self, const char* name, const char** pairs) {
          static_cast<JunitReader*>(self)->open(name, pairs);
        },
        [](void* self, const char* name) { static_cast<JunitReader*>(self)->close(name); });
    XML_SetCharacterDataHandler(parser, [](void* self, const char* text, int size) {
      static_cast<JunitReader*>(self)->add_text({text, static_cast<std::size_t>(size)});
    });
    XML_SetCommentHandler(parser, [](void* self, const char* text) {
      static_cast<JunitReader*>(self)->add_comment(text);
    });
    XML_SetEntityDeclHandler(parser, [](void* self, auto...) {
      static_cast<JunitReader*>(self)->refuse("it declares entities");
    });
    if (XML_Parse(parser, xml.data(), static_cast<int>(xml.size()), 1) == XML_STATUS_OK) {
      // These only follow from the failure of their fixture, which is judged itself.
      if (file_.failures.empty()) file_.failures = std::move(without_fixture_);
      return std::move(file_);
    }
    return std::unexpected(fmt::format(
        "line {}: {}; let the runner write JUnit XML there, and nothing else", line_number(parser),
        refusal_.empty() ? XML_ErrorString(XML_GetErrorCode(parser)) : refusal_));
  }

 private:
  void open(std::string_view element, const char** pairs) {
    constexpr int depth_max = 100;
    if (++depth_ > depth_max) return refuse("its elements are nested more than 100 deep");
    if (depth_ == 1 && element != "testsuites" && element != "testsuite") {
      has_other_root_ = true;
      return refuse(
          fmt::format("it begins with `<{}>`, and not with `<testsuite>`", printable(element)));
    }
    has_suite_as_root_ = true;
    if (element == "testsuite") {
      if (file_.timestamp.empty()) file_.timestamp = attribute(pairs, "timestamp");
    } else if (element == "testcase") {
      open_case(pairs);
    } else if (element == "skipped") {
      open_skipped(pairs);
    } else if (element == "system-out" || element == "system-err") {
      is_in_failure_ = false;  // the log of one try
      is_in_output_ = output_ != nullptr;
    } else if (is_failure_element(element) && !is_todo_) {
      const bool is_of_ctest = std::exchange(status_, {}) == "fail" && name_ == class_name_;
      file_.failures.push_back({name_,
                                class_name_,
                                attribute(pairs, "type"),
                                attribute(pairs, "message"),
                                {},
                                output_,
                                is_of_ctest});
      is_in_failure_ = true;
      failed_elements_ += std::max(depth_ - 1 - std::exchange(failed_depth_, depth_ - 1), 0);
    }
  }

  void open_case(const char** pairs) {
    constexpr std::size_t name_max = 200;
    name_ = sim::cut_line(without_blanks(attribute(pairs, "name")), name_max);
    class_name_ = sim::cut_line(attribute(pairs, "classname"), name_max);
    time_ = time_of_case(attribute(pairs, "time"));
    status_ = attribute(pairs, "status");
    output_ = std::make_shared<std::string>();
    is_skipped_ = status_ == "notrun" || status_ == "disabled";
    is_todo_ = false;
  }

  void open_skipped(const char** pairs) {
    is_skipped_ = true;
    is_todo_ = attribute(pairs, "type") == "todo";  // node:test expects it to fail
    const std::string reason = attribute(pairs, "message");
    if (status_ != "notrun" || name_ != class_name_ || is_reason_to_skip(reason)) return;
    (reason == "Fixture dependency failed" ? without_fixture_ : file_.failures)
        .push_back({name_, class_name_, {}, "it was not started: " + reason, {}, output_});
  }

  void close(std::string_view element) {
    is_in_output_ = false;
    --depth_;
    failed_depth_ = std::min(failed_depth_, depth_);
    if (is_failure_element(element)) is_in_failure_ = false;
    if (element != "testcase") return;
    if (!is_skipped_) file_.cases.push_back({name_, class_name_, time_});
    name_.clear();
    class_name_.clear();
    status_.clear();
    output_.reset();
    is_todo_ = false;
  }

  // node:test writes a test with subtests as a suite, without its error, but counts it.
  void add_comment(std::string_view text) {
    constexpr std::string_view label = " fail ";
    if (depth_ != 1 || !text.starts_with(label)) return;
    int failed = 0;
    std::from_chars(text.data() + label.size(), text.data() + text.size(), failed);
    if (failed <= failed_elements_) return;
    file_.failures.push_back(
        {"a test with subtests",
         {},
         {},
         "node:test does not write its error; move its requests into subtests"});
  }

  void add_text(std::string_view text) {
    if (is_in_failure_) file_.failures.back().body += text;
    if (is_in_output_) *output_ += text;
  }

  void refuse(std::string why) {
    refusal_ = std::move(why);
    XML_StopParser(parser_.get(), XML_FALSE);
  }

  std::unique_ptr<XML_ParserStruct, decltype(&XML_ParserFree)> parser_{XML_ParserCreate(nullptr),
                                                                       &XML_ParserFree};
  JunitFile file_;
  std::string refusal_;
  std::string name_;
  std::string class_name_;
  std::string status_;
  std::shared_ptr<std::string> output_;  // null outside of a case
  std::vector<JunitFile::Failure> without_fixture_;
  Duration time_{0};
  int depth_ = 0;
  int failed_elements_ = 0;  // the cases and suites that contain a failure, without the root
  int failed_depth_ = 1;     // the open elements down to this depth are counted
  bool is_skipped_ = false;
  bool is_todo_ = false;
  bool is_in_failure_ = false;
  bool is_in_output_ = false;
  bool has_other_root_ = false;
  bool has_suite_as_root_ = false;
};

}  // namespace

std::expected<JunitFile, std::string> parse_junit(std::string_view xml) {
  return JunitReader().read(with_legal_characters(xml));
}

bool begins_as_junit(std::string_view text) {
  JunitReader reader;
  return reader.read(with_legal_characters(text)) || reader.has_suite_as_root();
}

bool is_other_xml(std::string_view xml) {
  JunitReader reader;
  return !reader.read(with_legal_characters(xml)) && reader.has_other_root();
}

}  // namespace piccolo::programs
