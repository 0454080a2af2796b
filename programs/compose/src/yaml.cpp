// Builds values from libfyaml's events. Its own documents would expand aliases without a limit.

#include "yaml.hpp"

#include <fmt/format.h>
#if __has_include(<libfyaml/libfyaml-core.h>)
#include <libfyaml/libfyaml-core.h>  // the main header of 0.9.6 does not compile as C++
#else
#include <libfyaml.h>
#endif

#include <algorithm>
#include <memory>
#include <new>
#include <ranges>

#include "piccolo/config/printable.hpp"
#include "yaml_scalars.hpp"

namespace piccolo::compose {
namespace {

std::string text_of_token(fy_token* token) {
  std::size_t size = 0;
  const char* const text = token != nullptr ? fy_token_get_text(token, &size) : nullptr;
  return text != nullptr ? std::string(text, size) : std::string();
}

// libfyaml takes an invalid byte for the end of the file, and drops control characters.
void check_characters(std::string_view text, const Source& source) {
  Place place{&source};
  for (const auto each : std::views::split(text, '\n')) {
    std::string line(each.begin(), each.end());
    std::ranges::replace(line, '\t', ' ');
    if (has_control_characters(line)) {
      place.fail(
          "this line has a control character, or is not UTF-8; remove it, or save the file as "
          "UTF-8");
    }
    ++place.at.line;
  }
}

// Before its first event, libfyaml may keep all tokens of a list in brackets, at 400 bytes each.
void check_punctuation(std::string_view text, const Source& source) {
  const auto is_mark = [](char each) { return std::string_view("[]{},:?").contains(each); };
  if (std::ranges::count_if(text, is_mark) <= 100'000) return;
  Place{&source}.fail("the file has more than 100,000 brackets, commas and colons; split it");
}

std::string_view fix_for(std::string_view error, std::string_view text) {
  if (error.contains("tab") || (error.contains("indentation") && text.contains("\n\t")))
    return "indent with spaces";
  if (error.contains("comment")) return "put a space before `#`";
  if (error.contains("escape")) return "double the backslash, or use single quotes";
  if (error.contains("quote")) return "check the quotes";
  return "check the indentation, and quote values that contain `: `, brackets or braces";
}

class YamlReader {
 public:
  YamlReader(std::string_view text, const Source& source, Budget& budget)
      : text_(text), budget_(budget), place_{&source} {
    fy_diag_cfg quiet{};
    fy_diag_cfg_default(&quiet);
    quiet.fp = nullptr;
    errors_.reset(fy_diag_create(&quiet));
    if (!errors_) throw std::bad_alloc();
    fy_diag_set_collect_errors(errors_.get(), true);
    // Compose accepts a closing bracket at any indentation.
    constexpr unsigned flags = FYPCF_QUIET | FYPCF_JSON_NONE | FYPCF_SLOPPY_FLOW_INDENTATION;
    const fy_parse_cfg settings{nullptr, static_cast<fy_parse_cfg_flags>(flags), nullptr,
                                errors_.get()};
    parser_.reset(fy_parser_create(&settings));
    if (!parser_ || fy_parser_set_string(parser_.get(), text.data(), text.size()) != 0)
      throw std::bad_alloc();
  }

  std::vector<Value> documents() {
    std::vector<Value> all;
    for (Event event = next(); event.type != FYET_STREAM_END; event = next()) {
      if (event.type == FYET_DOCUMENT_START) all.push_back(read(next(), 0));
    }
    return all;
  }

 private:
  struct Event {
    fy_event_type type = FYET_NONE;
    Place place = {};
    std::string text = {};  // of a scalar, or the name of an alias
    std::string anchor = {};
    std::string tag = {};
    bool is_plain = false;
  };

  Event next() {
    const auto release = [this](fy_event* each) { fy_parser_event_free(parser_.get(), each); };
    const std::unique_ptr<fy_event, decltype(release)> raw(fy_parser_parse(parser_.get()), release);
    if (raw == nullptr) fail_with_error();
    Event event{raw->type};
    const auto take = [&](fy_token* anchor, fy_token* tag, fy_token* start) {
      event.anchor = text_of_token(anchor);
      event.tag = text_of_token(tag);
      if (const fy_mark* const mark = start != nullptr ? fy_token_start_mark(start) : nullptr) {
        place_.at = {static_cast<std::uint32_t>(mark->line + 1),
                     static_cast<std::uint32_t>(mark->column + 1)};
      }
    };
    if (raw->type == FYET_SCALAR) {
      fy_token* const value = raw->scalar.value;
      take(raw->scalar.anchor, raw->scalar.tag, value);
      event.text = value != nullptr ? text_of_scalar(value) : "";
      event.is_plain = value == nullptr || fy_token_scalar_style(value) == FYSS_PLAIN;
    } else if (raw->type == FYET_ALIAS) {
      take(nullptr, nullptr, raw->alias.anchor);
      event.text = text_of_token(raw->alias.anchor);
    } else if (raw->type == FYET_SEQUENCE_START) {
      take(raw->sequence_start.anchor, raw->sequence_start.tag, raw->sequence_start.sequence_start);
    } else if (raw->type == FYET_MAPPING_START) {
      take(raw->mapping_start.anchor, raw->mapping_start.tag, raw->mapping_start.mapping_start);
    }
    event.place = place_;
    return event;
  }

  std::string text_of_scalar(fy_token* token) const {
    const fy_scalar_style style = fy_token_scalar_style(token);
    if (style == FYSS_PLAIN) return text_of_token(token);
    const std::size_t begin = fy_token_start_mark(token)->input_pos;
    const ScalarSource scalar{text_.substr(0, begin),
                              text_.substr(begin, fy_token_end_mark(token)->input_pos - begin),
                              place_};
    if (style == FYSS_SINGLE_QUOTED) return single_quoted_text(scalar);
    if (style == FYSS_DOUBLE_QUOTED) {
      check_double_quoted(scalar);
    } else if (std::optional<std::string> text = block_text(scalar)) {
      return std::move(*text);
    }
    return text_of_token(token);
  }

  [[noreturn]] void fail_with_error() {
    void* position = nullptr;
    const fy_diag_error* const error = fy_diag_errors_iterate(errors_.get(), &position);
    if (error != nullptr && error->line > 0) {
      place_.at = {static_cast<std::uint32_t>(error->line),
                   static_cast<std::uint32_t>(std::max(error->column, 1))};
    }
    const std::string_view what = error != nullptr ? error->msg : "unexpected text";
    place_.fail(
        fmt::format("invalid YAML: {}; {}{}", printable(what, 100), fix_for(what, text_),
                    text_.contains("\u00a0") ? "; replace the file's no-break spaces" : ""));
  }

  Value read(const Event& event, std::size_t depth) {
    if (event.type == FYET_ALIAS) return copy_of_anchor(event, depth);
    check_depth(event.place, depth);
    budget_.charge(event.place, 1, event.text.size());
    Value value{.place = event.place};
    if (event.type == FYET_SCALAR) {
      read_scalar(event, value);
    } else if (event.type == FYET_SEQUENCE_START) {
      value.kind = Value::Kind::list;
      for (Event item = next(); item.type != FYET_SEQUENCE_END; item = next()) {
        value.items.push_back(read(item, depth + 1));
        check_size(value);
      }
    } else {
      read_mapping(value, depth);
    }
    if (event.tag == "!reset") value.tag = Value::Tag::reset;
    if (event.tag == "!override") value.tag = Value::Tag::override;
    if (!event.anchor.empty()) {
      budget_.charge_copy(event.place, value, depth);
      anchors_[event.anchor] = value;
    }
    return value;
  }

  static void read_scalar(const Event& event, Value& value) {
    const std::string& text = event.text;
    if (text.contains('\0')) event.place.fail("the value contains a NUL; remove it");
    value.is_plain = event.is_plain && !event.tag.ends_with(":str");
    if (value.is_plain &&
        (text.empty() || text == "~" || text == "null" || text == "Null" || text == "NULL"))
      return;
    value.kind = Value::Kind::scalar;
    value.scalar.text = text;
  }

  Value copy_of_anchor(const Event& alias, std::size_t depth) {
    const auto found = anchors_.find(alias.text);
    if (found == anchors_.end()) {
      alias.place.fail(
          fmt::format("no value with the anchor `&{}` ends before this alias; define it above, or "
                      "put the text in quotes",
                      printable(alias.text)));
    }
    budget_.charge_copy(alias.place, found->second, depth);
    return found->second;
  }

  void read_mapping(Value& mapping, std::size_t depth) {
    mapping.kind = Value::Kind::mapping;
    for (Event key = next(); key.type != FYET_MAPPING_END; key = next()) {
      const Value name = read(key, depth + 1);
      if (name.kind == Value::Kind::list || name.kind == Value::Kind::mapping)
        key.place.fail("a key must be a string; put text with brackets or braces in quotes");
      if (key.type == FYET_ALIAS) key.text = name.scalar.text;
      if (const Value* const first = mapping.entry(key.text)) {
        key.place.fail(fmt::format("`{}` is already in line {}; {}", printable(key.text),
                                   first->key_place.at.line,
                                   key.text == "<<" ? "write `<<: [*a, *b]`" : "remove one"));
      }
      Value& entry = mapping.items.emplace_back(read(next(), depth + 1));
      entry.key = key.text;
      entry.key_place = key.place;
      if (entry.kind == Value::Kind::list) {
        budget_.charge(key.place, 0, entry.items.size() * key.text.size());
        for (Value& item : entry.items) item.key = key.text;
      }
      check_size(mapping);
    }
    resolve_merge_key(mapping);
  }

  // Own entries win, and then those of earlier mappings.
  static void resolve_merge_key(Value& mapping) {
    const auto found = std::ranges::find(mapping.items, "<<", &Value::key);
    if (found == mapping.items.end()) return;
    Value merged = std::move(*found);
    mapping.items.erase(found);
    const bool is_list = merged.kind == Value::Kind::list;
    for (Value& other : is_list ? std::span(merged.items) : std::span(&merged, 1)) {
      if (other.kind != Value::Kind::mapping) other.fail_as_not("the alias of a mapping");
      for (Value& entry : other.items) {
        if (mapping.entry(entry.key) == nullptr) mapping.items.push_back(std::move(entry));
      }
      check_size(mapping);
    }
  }

  std::string_view text_;
  Budget& budget_;
  Place place_;  // of the last event that has one
  std::unique_ptr<fy_diag, void (*)(fy_diag*)> errors_{nullptr, fy_diag_destroy};
  std::unique_ptr<fy_parser, void (*)(fy_parser*)> parser_{nullptr, fy_parser_destroy};
  std::map<std::string, Value> anchors_;
};

}  // namespace

std::vector<Value> parse_yaml(std::string_view text, const Source& source, Budget& budget) {
  if (text.empty()) return {};
  check_characters(text, source);
  check_punctuation(text, source);
  return YamlReader(text, source, budget).documents();
}

}  // namespace piccolo::compose
