#include "run/frameworks/test_framework.hpp"

#include "run/frameworks/fallback.hpp"
#include "run/frameworks/test_filter.hpp"

// Public names of the frameworks. Their addresses are null in a program that lacks them.
namespace doctest {
[[gnu::weak]] extern bool is_running_in_test;
}
namespace boost::unit_test::framework {
[[gnu::weak]] bool test_in_progress();
}

namespace piccolo::sim {
namespace {

// What the library can do for a framework whose adapter the program has not included.
struct WithoutAdapter {
  const adapters::Adapter* fallback;
  bool (*loses_assertions)();
};

bool is_doctest_running() {
  return &doctest::is_running_in_test != nullptr && doctest::is_running_in_test;
}

bool is_boost_test_running() {
  using boost::unit_test::framework::test_in_progress;
  return &test_in_progress != nullptr && test_in_progress();
}

constexpr std::array<WithoutAdapter, adapters::framework_count> without_adapter{
    {{&google_test::fallback, [] { return !google_test::prepare_fallback(); }},
     {&catch2::fallback, [] { return !catch2::prepare_fallback(); }},
     {nullptr, &is_doctest_running},
     {nullptr, &is_boost_test_running}}};

const adapters::Adapter* adapter_of(std::size_t framework) {
  const adapters::Adapter* const installed = adapters::installed.at(framework);
  return installed != nullptr ? installed : without_adapter.at(framework).fallback;
}

const adapters::Adapter* active_adapter(std::size_t framework) {
  const adapters::Adapter* const adapter = adapter_of(framework);
  return adapter != nullptr && adapter->is_active() ? adapter : nullptr;
}

}  // namespace

std::unique_ptr<RunningTest> running_test(std::span<const std::string> arguments) {
  for (std::size_t framework = 0; framework < adapters::framework_count; ++framework) {
    const adapters::Adapter* const adapter = active_adapter(framework);
    if (adapter == nullptr || adapter->test_name().empty()) continue;
    auto test = std::make_unique<RunningTest>();
    test->framework = static_cast<adapters::Framework>(framework);
    test->adapter = adapter;
    test->name = adapter->test_name();
    test->filter = filter_of(*test, arguments);
    return test;
  }
  return nullptr;
}

std::vector<const adapters::Adapter*> active_adapters() {
  std::vector<const adapters::Adapter*> active;
  for (std::size_t framework = 0; framework < adapters::framework_count; ++framework) {
    if (const adapters::Adapter* const adapter = active_adapter(framework))
      active.push_back(adapter);
  }
  return active;
}

void watch_process(adapters::Sink& sink) {
  for (std::size_t framework = 0; framework < adapters::framework_count; ++framework) {
    const adapters::Adapter* const adapter = adapter_of(framework);
    if (adapter != nullptr && adapter->watch_process != nullptr) adapter->watch_process(sink);
  }
}

std::optional<std::string_view> missing_adapter() {
  for (std::size_t framework = 0; framework < adapters::framework_count; ++framework) {
    if (adapters::installed.at(framework) == nullptr &&
        without_adapter.at(framework).loses_assertions())
      return framework_names.at(framework);
  }
  return std::nullopt;
}

}  // namespace piccolo::sim
