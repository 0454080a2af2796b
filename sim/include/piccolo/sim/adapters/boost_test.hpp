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
#include <iostream>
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
    restore_levels();
    if (has_recorder_) log_.add_formatter(nullptr);
    log_.configure();
  }
  Observer(const Observer&) = delete;
  Observer& operator=(const Observer&) = delete;

  // Gives the logs of a function back to it. As without the adapter, they stay silent until the
  // program asks for messages, configures them or runs tests.
  void share_logs() {
    restore_levels();
    if (log_.get_formatter(utf::OF_CLF)->get_log_level() < utf::log_all_errors) log_.configure();
    // Each assertion resets the format of the recorder's stream, so that must not be `std::cout`.
    if (has_recorder_) log_.set_stream(utf::OF_CUSTOM_LOGGER, stream_);
  }

  // After the observer of `run` itself, which Boost 1.74 leaves uninitialised until its turn.
  int priority() override { return 1; }
  void assertion_result(utf::assertion_result result) override {
    if (result == utf::AR_FAILED && !is_expected())
      sink->fail(entry_.file, entry_.line, entry_.text.str());
  }

 private:
  void restore_levels() {
    for (const auto& [format, level] : levels_) log_.set_threshold_level(format, level);
  }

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
  std::ostream stream_{std::cout.rdbuf()};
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

// Comes before all other observers, and ends `framework::run` with an exception before any of them
// hears of a test case. By then, the tests are in progress, and so they remain.
class Interrupter final : public utf::test_observer {
 public:
  using Action = void (*)(utf::test_observer& self);

  // `at_start` is called before the tests are in progress. It may throw an `Interruption` too.
  explicit Interrupter(Action at_start) : at_start_(at_start) {
    utf::framework::register_observer(*this);
  }
  ~Interrupter() {  // NOLINT(modernize-use-override): virtual only with some compilers
    utf::framework::deregister_observer(*this);
  }
  Interrupter(const Interrupter&) = delete;
  Interrupter& operator=(const Interrupter&) = delete;

  int priority() override { return std::numeric_limits<int>::min(); }
  void test_start(utf::counter_t, utf::test_unit_id) override { at_start_(*this); }
  void test_unit_start(const utf::test_unit&) override { throw Interruption(); }
  // Boost.Test catches an exception of `test_start`, and reports it here.
  void exception_caught(const boost::execution_exception&) override { throw Interruption(); }

 private:
  Action at_start_;
};

// If a global object has registered an observer, Boost 1.74 reads a flag in the frame of
// `framework::run` before it has set it.
[[gnu::noinline]] inline void clear_stack() {
  constexpr std::size_t size = 8192;
  std::array<volatile char, size> bytes;  // NOLINT(cppcoreguidelines-pro-type-member-init)
  for (volatile char& byte : bytes) byte = 0;
}

inline std::jmp_buf start_of_run;

// It is not inlined, so that `run` has a frame below that of the `Pretence`.
[[gnu::noinline]] inline void run_until_interrupted() {
  // The user's filters would disable the test, and `run` refuses to begin without one.
  const Cleared<std::vector<std::string>> filters(utf::runtime_config::btrt_run_filters);
  setjmp(start_of_run);
  clear_stack();
  try {
    utf::framework::run(pretended_case, false);
  } catch (const Interruption&) {  // NOLINT(bugprone-empty-catch): this is how the run ends
  }
}

// Boost.Test and its users expect a current case while tests are in progress. One is current during
// `test_start`, and stays so after a jump, whereas an exception would reset it. The run then begins
// again at the same address, and so takes over the observer that the abandoned one has registered.
inline void restart_without(utf::test_observer& observer) {
  utf::framework::deregister_observer(observer);
  std::longjmp(start_of_run, 1);
}

// Outside of `framework::run`, Boost.Test ignores all assertions. While this exists, `run` creates
// no fixture, and leaves its tests in progress.
class Pretence final : public utf::test_observer {
 public:
  Pretence() {
    std::fegetenv(&floating_point_);
    utf::framework::register_observer(*this);
  }
  ~Pretence() {  // NOLINT(modernize-use-override): virtual only with some compilers
    utf::framework::deregister_observer(*this);
    translators_of(monitor_) = own_translators_;
    monitor_.p_catch_system_errors.value = monitor_.p_use_alt_stack.value = true;
    std::fesetenv(&floating_point_);
  }
  Pretence(const Pretence&) = delete;
  Pretence& operator=(const Pretence&) = delete;

  // Observers are ordered by priority and then by address. So this one, on the stack above `run`,
  // follows that of `run` itself, which Boost 1.74 only initialises in its `test_start`. The global
  // configurations have a later priority.
  void test_start(utf::counter_t, utf::test_unit_id) override {
    translators_of(monitor_).reset(new Omitter());
    interrupter_.emplace([](utf::test_observer&) {});
  }

 private:
  // Boost.Test creates each global configuration by asking the translators to call a function.
  struct Omitter final : boost::detail::translator_holder<Interruption, void (*)(Interruption)> {
    explicit Omitter(Translators next = {}) : translator_holder(nullptr, next) {}
    int operator()(const boost::function<int()>&) override { return 0; }
  };

  boost::execution_monitor& monitor_ = utf::unit_test_monitor_t::instance();
  Translators own_translators_ = translators_of(monitor_);
  Interrupter restarter_{&restart_without};
  std::optional<Interrupter> interrupter_;
  // The jump skips the code that would remove the monitor's signal handlers and signal stack, and
  // that would enable the program's floating-point traps again.
  Cleared<bool> handlers_{utf::runtime_config::btrt_catch_sys_errors};
  Cleared<bool> handler_of_traps_{utf::runtime_config::btrt_detect_fp_except};
  Cleared<bool> signal_stack_{utf::runtime_config::btrt_use_alt_stack};
  std::fenv_t floating_point_{};
  // The run would call `srand`.
  Cleared<unsigned> shuffling_{utf::runtime_config::btrt_random_seed};
};

// It has a parent like any other case, but a run of that parent does not include it.
inline utf::test_unit_id make_empty_case() {
  utf::test_case* const empty = utf::make_test_case([] {}, "function", __FILE__, __LINE__);
  empty->p_default_status.value = utf::test_unit::RS_ENABLED;
  utf::framework::master_test_suite().add(empty);
  utf::framework::master_test_suite().remove(empty->p_id);
  return empty->p_id;
}

// If the function runs tests itself, Boost.Test would take that for a nested run, which has no
// global configurations, and neither starts nor finishes the observers and logs. `framework::init`
// replaces the format of reports, so the destructor of this one ends the pretended run in time.
class Handover final : public utf::results_reporter::format {
 public:
  static inline bool is_exiting = false;

  Handover() = default;
  ~Handover() override {  // NOLINT(bugprone-exception-escape): the filters are always strings
    if (is_exiting) return;
    Interrupter interrupter([](utf::test_observer&) { throw Interruption(); });
    run_until_interrupted();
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
  pretended_case = make_empty_case();
  {
    Pretence pretence;
    run_until_interrupted();
  }
  Observer::sink = &sink;
  static auto* const observer = new Observer();
  observer->share_logs();
  utf::results_reporter::set_format(std::make_unique<Handover>().release());
  static_cast<void>(std::atexit([] { Handover::is_exiting = true; }));
  // Each assertion copies its file name into one string, which threads must not reallocate.
  constexpr std::size_t path_max = 4096;
  utf::unit_test_log_t::instance()
      << utf::log::begin(std::string(path_max, ' '), 0) << utf::log::end();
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
