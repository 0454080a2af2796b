#include "trace/json_lines.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

namespace piccolo::sim {
namespace {

// Builds a value like `ordered_json::parse`, which has no limit on the depth, and takes quadratic
// time in the number of keys.
class JsonBuilder final : public nlohmann::json_sax<nlohmann::ordered_json> {
 public:
  using Value = nlohmann::ordered_json;

  explicit JsonBuilder(Value& root) noexcept : root_(root) {}

  bool is_too_deep() const noexcept { return open_.size() > json_depth_max; }
  // The bytes that were read up to a syntax error. The end of the text counts as one.
  std::size_t error_at() const noexcept { return error_at_; }

  bool null() override { return scalar(nullptr); }
  bool boolean(bool value) override { return scalar(value); }
  bool number_integer(number_integer_t value) override { return scalar(value); }
  bool number_unsigned(number_unsigned_t value) override { return scalar(value); }
  bool number_float(number_float_t value, const string_t&) override { return scalar(value); }
  bool string(string_t& value) override { return scalar(std::move(value)); }
  bool binary(binary_t&) override { return false; }  // JSON text has none
  bool start_object(std::size_t) override { return open(Value::object()); }
  bool end_object() override { return close(); }
  bool start_array(std::size_t) override { return open(Value::array()); }
  bool end_array() override { return close(); }
  bool key(string_t& name) override {
    key_ = std::move(name);
    return true;
  }
  bool parse_error(std::size_t at, const std::string&, const Value::exception&) override {
    error_at_ = at;
    return false;
  }

 private:
  Value& add(Value value) {
    if (open_.empty()) return root_ = std::move(value);
    Value& parent = *open_.back();
    if (parent.is_array()) return parent.emplace_back(std::move(value));
    auto& entries = parent.get_ref<Value::object_t&>();
    return entries.emplace_back(std::exchange(key_, {}), std::move(value)).second;
  }
  bool scalar(Value value) {
    add(std::move(value));
    return true;
  }
  bool open(Value empty) {
    open_.push_back(&add(std::move(empty)));
    return !is_too_deep();
  }
  bool close() {
    open_.pop_back();
    return true;
  }

  Value& root_;
  std::vector<Value*> open_;
  std::string key_;
  std::size_t error_at_ = 0;
};

}  // namespace

JsonLines::JsonLines(std::istream& from, std::string_view fix)
    : fix_(fix),
      lines_(from, json_line_bytes_max,
             fmt::format("the line is longer than {} MiB; {}", json_line_bytes_max >> 20U, fix)) {}

std::expected<bool, JsonLineError> JsonLines::next(nlohmann::ordered_json& object) {
  std::string text;
  while (text.find_first_not_of(" \t") == std::string::npos) {
    const auto has_line = lines_.next(text);
    if (!has_line) return std::unexpected(JsonLineError{has_line.error()});
    if (!*has_line) return false;
  }
  JsonBuilder builder(object);
  // The parser takes a NUL for the end of the text.
  const bool is_json = nlohmann::ordered_json::sax_parse(text, &builder) && !text.contains('\0');
  if (is_json && object.is_object()) return true;
  if (builder.is_too_deep()) {
    return std::unexpected(JsonLineError{
        fmt::format("the JSON is nested more than {} levels deep; {}", json_depth_max, fix_)});
  }
  if (builder.error_at() > text.size() && !lines_.has_line_end()) {
    return std::unexpected(
        JsonLineError{"the file ends in the middle of a line: it is incomplete; " + fix_, true});
  }
  return std::unexpected(JsonLineError{"this is not a JSON object; " + fix_});
}

}  // namespace piccolo::sim
