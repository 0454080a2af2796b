#pragma once

// Which keyspace notifications a member sends: `notify-keyspace-events` of Redis.

#include <string>
#include <string_view>

namespace piccolo::store {

class EventFilter {
 public:
  // Returns the text of an error, or null after it has taken the flags.
  const char* parse(std::string_view flags) {
    if (flags.find_first_not_of("Ag$lshzxeKEtmdn") != std::string_view::npos) {
      return "Invalid event class character. Use 'Ag$lshzxeKEtmdn'.";
    }
    if (flags.find_first_of("mn") != std::string_view::npos) {
      return "the store sends no events of the classes 'm' and 'n'";
    }
    classes_.clear();
    for (const char each : all_classes) {
      if (flags.contains(each) || flags.contains('A')) classes_ += each;
    }
    has_keyspace = flags.contains('K');
    has_keyevent = flags.contains('E');
    return nullptr;
  }

  std::string text() const {
    return (classes_ == all_classes ? "A" : classes_) + (has_keyspace ? "K" : "") +
           (has_keyevent ? "E" : "");
  }

  bool passes(std::string_view event) const noexcept { return classes_.contains(class_of(event)); }

  bool has_keyspace = true;
  bool has_keyevent = true;

 private:
  static constexpr std::string_view all_classes = "g$lshzxetd";

  static char class_of(std::string_view event) noexcept {
    if (event.starts_with('h') || event.starts_with('z')) return event.front();
    if (event == "expired") return 'x';
    return event.starts_with("set") || event.starts_with("incr") || event == "append" ? '$' : 'g';
  }

  std::string classes_{all_classes};
};

}  // namespace piccolo::store
