#include "unseen_values.hpp"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <map>
#include <utility>

namespace piccolo::programs {
namespace {

std::vector<std::string> words_of_request(std::span<const std::byte> data) {
  std::vector<std::string> words(1);
  for (const std::byte each : data) {
    const auto c = std::to_integer<unsigned char>(each);
    if (std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.') {
      words.back() += static_cast<char>(c);
    } else if (!words.back().empty()) {
      words.emplace_back();
    }
  }
  if (words.back().empty()) words.pop_back();
  return words;
}

// Digits are left out, because lengths and counters differ between requests of one kind.
std::string request_form(const std::vector<std::string>& words, std::size_t gap) {
  std::string form;
  for (std::size_t at = 0; at < words.size(); ++at) {
    form += ' ';
    if (at == gap) continue;
    for (const char c : words[at]) {
      if (c < '0' || c > '9') form += c;
    }
  }
  return form;
}

}  // namespace

UnseenValues::UnseenValues(sim::Simulation& simulation, const RunProcesses& processes,
                           const Sights& sights)
    : simulation_(simulation), processes_(processes), sights_(sights) {
  simulation_.world().add_observer(*this);
}

void UnseenValues::wrote(const StreamEnd& end, std::span<const std::byte> data) {
  constexpr std::size_t requests_max = 10'000;  // this and the next bound the memory
  constexpr std::size_t request_bytes_max = 4096;
  if (end.role == Role::client && requests_.size() < requests_max &&
      std::ranges::count(processes_.clients, end.process, &RunProcesses::Client::run) > 0)
    requests_.insert(words_of_request(data.first(std::min(data.size(), request_bytes_max))));
}

void UnseenValues::program_exited(ProcessId process, int /*code*/) {
  if (process != processes_.final) return;
  for (const auto& [check, listing] : sights_.listings()) {
    if (!find_check_row(check)->control.compares_values || listing.count > listing.values.size())
      continue;
    if (listing.count == 1) {
      const Words words = words_of_request(std::as_bytes(std::span(listing.values.front())));
      const std::set<std::string> parts(words.begin(), words.end());
      if (parts.size() > 1 && !forms_with(parts).empty())
        observe(check, SightPart::joined, std::to_string(parts.size()));
    }
    const std::set<std::string> unseen =
        unseen_beside({listing.values.begin(), listing.values.end()});
    if (unseen.empty()) continue;
    observe(check, SightPart::unseen_count, std::to_string(unseen.size()));
    observe(check, SightPart::unseen, Judge::shown(*unseen.begin()));
  }
}

void UnseenValues::observe(const std::string& check, SightPart part, std::string text) const {
  simulation_.observe(observation_name(check, part), [value = std::move(text)] { return value; });
}

// A short number can also be a length or an amount, so all of the values must fit one form.
std::vector<UnseenValues::Form> UnseenValues::forms_with(
    const std::set<std::string>& values) const {
  std::map<Form, std::set<std::string>> found;
  for (const Words& words : requests_) {
    for (std::size_t at = 0; at < words.size(); ++at) {
      if (values.contains(words[at])) found[{at, request_form(words, at)}].insert(words[at]);
    }
  }
  std::vector<Form> forms;
  for (const auto& [form, its_values] : found) {
    if (its_values == values) forms.push_back(form);
  }
  return forms;
}

std::set<std::string> UnseenValues::unseen_beside(const std::set<std::string>& seen) const {
  std::set<std::string> unseen;
  for (const auto& [gap, form] : forms_with(seen)) {
    for (const Words& words : requests_) {
      if (gap < words.size() && !seen.contains(words[gap]) && request_form(words, gap) == form)
        unseen.insert(words[gap]);
    }
  }
  return unseen;
}

}  // namespace piccolo::programs
