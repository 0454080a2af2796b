#include "merge.hpp"

#include <algorithm>
#include <utility>

#include "scalars.hpp"

namespace piccolo::compose {
namespace {

// `to_entry` gives an item its key and value. Of equal keys, the last counts.
void list_to_mapping(Value* list, void (*to_entry)(Value& item)) {
  if (list == nullptr || list->kind != Value::Kind::list) return;
  list->kind = Value::Kind::mapping;
  for (Value& item : std::exchange(list->items, {})) {
    if (item.kind != Value::Kind::scalar) item.fail_as_not("a string");
    item.key_place = item.place;
    to_entry(item);
    Value* const earlier = list->entry(item.key);
    (earlier != nullptr ? *earlier : list->items.emplace_back()) = std::move(item);
  }
}

void to_variable(Value& item) {
  const std::size_t equals = item.scalar.text.find('=');
  item.key = item.scalar.text.substr(0, equals);
  item.scalar.text.erase(0, equals == std::string::npos ? equals : equals + 1);
  item.is_plain = false;
  if (equals == std::string::npos && item.scalar.unset.empty()) item.kind = Value::Kind::null;
}

void to_name(Value& item) {
  item.key = std::exchange(item.scalar, {}).text;
  item.kind = Value::Kind::mapping;
}

void to_dependency(Value& item) {
  static_cast<void>(item.text());  // reports an unset variable
  to_name(item);
  for (const auto& [key, text] :
       {std::pair("condition", "service_started"), {"required", "true"}}) {
    item.items.push_back({.kind = Value::Kind::scalar,
                          .place = item.place,
                          .key = key,
                          .key_place = item.place,
                          .scalar = {text}});
  }
}

void scalar_to_list(Value* value) {
  if (value == nullptr || value->kind != Value::Kind::scalar) return;
  Value item = *value;
  item.tag = Value::Tag::none;
  value->kind = Value::Kind::list;
  value->scalar = {};
  value->items.push_back(std::move(item));
}

// `parent`: the key of the mapping that has both values. `depth` is 2 for a service.
void merge_at(Value& base, Value over, std::string_view parent, std::size_t depth) {
  const bool is_replaced =
      (depth == 3 && (over.key == "command" || over.key == "entrypoint")) ||
      (depth == 4 && (parent == "environment" || (parent == "healthcheck" && over.key == "test")));
  const bool is_tagged = over.tag != Value::Tag::none || base.tag == Value::Tag::reset;
  if (over.kind == Value::Kind::null && !is_replaced && !is_tagged) return;
  if (is_replaced || is_tagged || over.kind != base.kind || over.kind == Value::Kind::scalar) {
    base = std::move(over);
    return;
  }
  for (Value& item : over.items) {
    if (Value* const old = base.entry(item.key)) {
      merge_at(*old, std::move(item), base.key, depth + 1);
    } else {
      base.items.push_back(std::move(item));
    }
  }
  check_size(base);
}

}  // namespace

void normalise_service(Value& service) {
  Value* const environment = service.entry("environment");
  list_to_mapping(environment, to_variable);
  if (environment != nullptr) {
    for (Value& each : environment->items) {
      if (std::exchange(each.is_plain, false)) each.scalar.text = text_of_plain(each.scalar.text);
    }
  }
  list_to_mapping(service.entry("depends_on"), to_dependency);
  list_to_mapping(service.entry("networks"), to_name);
  scalar_to_list(service.entry("env_file"));
  scalar_to_list(service.entry("tmpfs"));
}

// Only a document has no key.
void merge(Value& base, Value over) {
  const std::size_t depth = over.key.empty() ? 0 : 2;
  merge_at(base, std::move(over), "", depth);
}

void apply_tags(Value& value) {
  value.tag = Value::Tag::none;
  std::erase_if(value.items, [](const Value& each) { return each.tag == Value::Tag::reset; });
  for (Value& each : value.items) apply_tags(each);
}

}  // namespace piccolo::compose
