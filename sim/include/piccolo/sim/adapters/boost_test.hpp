#pragma once

// Include this in one source file of a Boost.Test program, after any BOOST_TEST_MODULE. A failed
// assertion in a simulation then fails its seed. It needs Boost 1.74 or later.

#include <array>
#include <boost/test/framework.hpp>
#include <boost/test/output/compiler_log_formatter.hpp>
#include <boost/test/results_collector.hpp>
#include <boost/test/results_reporter.hpp>
#include <boost/test/test_tools.hpp>
#include <boost/test/tree/observer.hpp>
#include <boost/test/tree/test_unit.hpp>
#include <boost/test/unit_test_log.hpp>
#include <boost/test/unit_test_monitor.hpp>
#include <boost/test/unit_test_parameters.hpp>
#include <cfenv>
#include <csetjmp>
#include <cstddef>
#include <cstdlib>
#include <ios>
#include <limits>
#include <memory>
#include <optional>
#include <ostream>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/sim/adapters/detail/adapter.hpp"

namespace piccolo::detail::adapters::for_boost {

namespace utf = boost::unit_test;

// The test case in which the process of a function node runs. It is invalid in other processes.
inline utf::test_unit_id pretended_case = utf::INV_TEST_UNIT_ID;

inline bool is_in_real_test() {
  const utf::test_unit_id id = utf::framework::current_test_case_id();
  return id != utf::INV_TEST_UNIT_ID && id != pretended_case;
}

struct Entry {
  std::string file;
  std::size_t line = 0;
  std::ostringstream text{"an assertion of Boost.Test failed"};
};

// Keeps the newest log entry, because an observer is not told which assertion has failed.
class EntryRecorder final : public utf::output::compiler_log_formatter {
 public:
  explicit EntryRecorder(Entry& entry) : entry_(entry) {}

  void log_entry_start(std::ostream&, const utf::log_entry_data& data, log_entry_types) override {
    entry_ = {data.m_file_name, data.m_line_num, std::ostringstream()};
  }
  void log_entry_value(std::ostream&, utf::const_string value) override { entry_.text << value; }
  void log_entry_value(std::ostream&, const utf::lazy_ostream& value) override {
    entry_.text << value;
  }
  void log_entry_context(std::ostream&, utf::log_level, utf::const_string value) override {
    entry_.text << '\n' << value;
  }
  void log_entry_finish(std::ostream&) override {}
  void entry_context_start(std::ostream&, utf::log_level) override {}
  void entry_context_finish(std::ostream&, utf::log_level) override {}

 private:
  Entry& entry_;
};

// While it exists, it takes the place of the collector of results, and of the logs that write at
// once. Boost has one place for a custom formatter: if the user has taken it, failures have no
// text.
class Observer final : public utf::test_observer {
 public:
  static inline Sink* sink = nullptr;

  Observer() {
    for (const auto format : {utf::OF_CLF, utf::OF_XML})
      levels_.emplace_back(format, log_.set_threshold_level(format, utf::log_nothing));
    if (has_recorder_) log_.add_formatter(std::make_unique<EntryRecorder>(entry_).release());
    log_.configure();
    utf::framework::deregister_observer(utf::results_collector_t::instance());
    utf::framework::register_observer(*this);
  }
  ~Observer() {  // NOLINT(modernize-use-override): virtual only with some compilers
    utf::framework::deregister_observer(*this);
    utf::framework::register_observer(utf::results_collector_t::instance());
    for (const auto& [format, level] : levels_) log_.set_threshold_level(format, level);
    if (has_recorder_) log_.add_formatter(nullptr);
    log_.configure();
  }
  Observer(const Observer&) = delete;
  Observer& operator=(const Observer&) = delete;

  // After the observer of `run` itself, which Boost 1.74 leaves uninitialised until its turn.
  int priority() override { return 1; }
  void assertion_result(utf::assertion_result result) override {
    if (result == utf::AR_FAILED && !is_expected())
      sink->fail(entry_.file, entry_.line, entry_.text.str());
  }

 private:
  // By a test case that a function runs itself. The collector has not yet counted this failure.
  static bool is_expected() {
    if (pretended_case == utf::INV_TEST_UNIT_ID || !is_in_real_test()) return false;
    const utf::test_unit& test = utf::framework::current_test_unit();
    return utf::results_collector_t::instance().results(test.p_id).p_assertions_failed <
           test.p_expected_failures;
  }

  utf::unit_test_log_t& log_ = utf::unit_test_log_t::instance();
  bool has_recorder_ = log_.get_formatter(utf::OF_CUSTOM_LOGGER) == nullptr;
  std::vector<std::pair<utf::output_format, utf::log_level>> levels_;
  Entry entry_;
};

class Diversion {
 public:
  explicit Diversion(Sink& sink)
      : outer_(std::exchange(Observer::sink, &sink)),
        observer_(outer_ == nullptr ? std::make_unique<Observer>() : nullptr) {}
  ~Diversion() { Observer::sink = outer_; }
  Diversion(const Diversion&) = delete;
  Diversion& operator=(const Diversion&) = delete;

 private:
  Sink* outer_;
  std::unique_ptr<Observer> observer_;
};

#ifdef __cpp_exceptions
using Translators = boost::detail::translator_holder_base_ptr;

inline Translators& translators_of(boost::execution_monitor& monitor);

// The arguments of an explicit instantiation may name private members.
template <auto Member>
struct Access {
  friend Translators& translators_of(boost::execution_monitor& monitor) { return monitor.*Member; }
};
template struct Access<&boost::execution_monitor::m_custom_translators>;

struct Interruption {};

// Gives a command-line option of Boost.Test its empty value while this exists.
template <class Value>
class Cleared {
 public:
  explicit Cleared(const std::string& name)
      : place_(const_cast<Value&>(utf::runtime_config::get<Value>(name))),
        own_(std::exchange(place_, {})) {}
  ~Cleared() { place_ = std::move(own_); }
  Cleared(const Cleared&) = delete;
  Cleared& operator=(const Cleared&) = delete;

 private:
  Value& place_;
  Value own_;
};

// The user's filters would disable the pretended case, and `run` refuses to begin without a test.
struct WithoutFilters {
  Cleared<std::vector<std::string>> filters{utf::runtime_config::btrt_run_filters};
};

// Outside of `framework::run`, Boost.Test ignores all assertions. So `begin` runs an empty test
// case, without any fixture, and jumps out of its body. The tests then remain in progress, and that
// case remains the current one. An exception would reset both.
class Pretence final : public utf::test_observer {
 public:
  static utf::test_unit_id begin() {
    utf::test_case* const test =
        utf::make_test_case([] { std::longjmp(behind_run, 1); }, "function", __FILE__, __LINE__);
    test->p_default_status.value = utf::test_unit::RS_ENABLED;
    // It gets a parent like any other case, but a run of that parent must not include it.
    utf::framework::master_test_suite().add(test);
    utf::framework::master_test_suite().remove(test->p_id);
    Pretence pretence(*test);
    run(*test);
    return test->p_id;
  }

  ~Pretence() {  // NOLINT(modernize-use-override): virtual only with some compilers
    utf::framework::deregister_observer(*this);
    std::fesetenv(&floating_point_);
    monitor_.p_catch_system_errors.value = monitor_.p_use_alt_stack.value = true;
  }
  Pretence(const Pretence&) = delete;
  Pretence& operator=(const Pretence&) = delete;

  // Observers are ordered by priority and then by address. So this one, on the stack above `run`,
  // follows that of `run` itself, which Boost 1.74 only initialises in its `test_start`. The global
  // configurations have a later priority.
  void test_start(utf::counter_t, utf::test_unit_id) override {
    translators_of(monitor_).reset(new Omitter());
  }
  void test_unit_start(const utf::test_unit&) override {
    translators_of(monitor_) = own_translators_;
    test_.p_fixtures.value.clear();
  }

 private:
  // Boost.Test creates each global configuration by asking the translators to call a function.
  struct Omitter final : boost::detail::translator_holder<Interruption, void (*)(Interruption)> {
    explicit Omitter(Translators next = {}) : translator_holder(nullptr, next) {}
    int operator()(const boost::function<int()>&) override { return 0; }
  };

  explicit Pretence(utf::test_case& test) : test_(test) {
    std::fegetenv(&floating_point_);
    utf::framework::register_observer(*this);
  }

  // It is not inlined, so that `framework::run` has a frame below that of the `Pretence`.
  [[gnu::noinline]] static void run(const utf::test_case& test) {
    if (setjmp(behind_run) == 0) utf::framework::run(&test, false);
  }

  static inline std::jmp_buf behind_run;

  utf::test_case& test_;
  boost::execution_monitor& monitor_ = utf::unit_test_monitor_t::instance();
  Translators own_translators_ = translators_of(monitor_);
  WithoutFilters without_filters_;
  // The jump skips the code that would remove the monitor's signal handlers and signal stack, and
  // that would enable the program's floating-point traps again.
  Cleared<bool> handlers_{utf::runtime_config::btrt_catch_sys_errors};
  Cleared<bool> handler_of_traps_{utf::runtime_config::btrt_detect_fp_except};
  Cleared<bool> signal_stack_{utf::runtime_config::btrt_use_alt_stack};
  std::fenv_t floating_point_{};
};

// Ends `framework::run` with an exception before its tests are in progress. It is the first
// observer, so no other gets an event.
class Interrupter final : public utf::test_observer {
 public:
  Interrupter() { utf::framework::register_observer(*this); }
  ~Interrupter() {  // NOLINT(modernize-use-override): virtual only with some compilers
    utf::framework::deregister_observer(*this);
  }
  Interrupter(const Interrupter&) = delete;
  Interrupter& operator=(const Interrupter&) = delete;

  int priority() override { return std::numeric_limits<int>::min(); }
  // Boost.Test catches the first of these exceptions, and reports it to the second function.
  void test_start(utf::counter_t, utf::test_unit_id) override { throw Interruption(); }
  void exception_caught(const boost::execution_exception&) override { throw Interruption(); }
};

// If the function runs tests itself, Boost.Test would take that for a nested run, which has no
// global configurations, and neither starts nor finishes the observers and logs. `framework::init`
// replaces the format of reports, so the destructor of this one ends the pretended run in time.
class Handover final : public utf::results_reporter::format {
 public:
  static inline bool is_exiting = false;

  Handover() = default;
  ~Handover() override {  // NOLINT(bugprone-exception-escape): the filters are always strings
    if (is_exiting) return;
    const WithoutFilters without_filters;
    Interrupter interrupter;
    try {
      utf::framework::run(pretended_case, false);
    } catch (const Interruption&) {  // NOLINT(bugprone-empty-catch): no test is in progress now
    }
  }
  Handover(const Handover&) = delete;
  Handover& operator=(const Handover&) = delete;

  void results_report_start(std::ostream&) override {}
  void results_report_finish(std::ostream&) override {}
  void test_unit_report_start(const utf::test_unit&, std::ostream&) override {}
  void test_unit_report_finish(const utf::test_unit&, std::ostream&) override {}
  void do_confirmation_report(const utf::test_unit&, std::ostream&) override {}
};

// Boost.Test creates its log and its state on first use. A function's run is still in progress when
// the user's global objects are destroyed, so both must be older than those objects.
struct EarlyUse {
  EarlyUse() {
    utf::unit_test_log_t::instance().get_formatter(utf::OF_CLF);
    utf::framework::test_in_progress();
  }
  std::ios_base::Init streams;
};
[[gnu::init_priority(101)]] inline const EarlyUse early_use;

inline void watch_process(Sink& sink) {
  std::string name = "function";
  std::array<char*, 2> arguments{name.data(), nullptr};
  int count = 1;
  utf::runtime_config::init(count, arguments.data());
  pretended_case = Pretence::begin();
  [[maybe_unused]] static const auto* const diversion = new Diversion(sink);
  // Boost's own logs get their levels back, but stay silent until the function configures them or
  // runs tests.
  utf::unit_test_log_t& log = utf::unit_test_log_t::instance();
  for (const auto format : {utf::OF_CLF, utf::OF_XML})
    log.set_threshold_level(format, utf::log_all_errors);
  utf::results_reporter::set_format(std::make_unique<Handover>().release());
  static_cast<void>(std::atexit([] { Handover::is_exiting = true; }));
  // Each assertion copies its file name into one string, which threads must not reallocate.
  constexpr std::size_t path_max = 4096;
  log << utf::log::begin(std::string(path_max, ' '), 0) << utf::log::end();
}
#else
inline constexpr void (*watch_process)(Sink&) = nullptr;
#endif

inline bool is_active() { return utf::framework::test_in_progress() && is_in_real_test(); }

inline std::shared_ptr<void> divert(Sink& sink) { return std::make_shared<Diversion>(sink); }

inline void fail(const std::string& text) { BOOST_ERROR(text); }

inline constexpr Adapter adapter{
    .is_active = &is_active,
    .divert = &divert,
    .test_name = [] { return utf::framework::current_test_unit().full_name(); },
    .fail = &fail,
    .watch_process = watch_process};

inline const bool is_installed = install(Framework::boost_test, adapter);

}  // namespace piccolo::detail::adapters::for_boost
