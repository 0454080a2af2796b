"""Misuse of the parts of a service gives one short error that names the cure: misuse_test.py COMPILER"""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
COMPILER = sys.argv.pop(1)
START = """
#include <piccolo/core/offload.hpp>
#include <piccolo/core/race.hpp>
#include <piccolo/core/with_grace.hpp>
#include <piccolo/rpc/streams.hpp>
using namespace piccolo;
struct Named { static constexpr std::string_view name = "Named"; using Reply = int; };
struct Good : Named { int number; auto fields() { return std::tie(number); } };
struct Nameless { using Reply = int; };
struct Pointer : Named { int* pointer; auto fields() { return std::tie(pointer); } };
struct Copies : Named { int number; auto fields() { return std::tuple(number); } };
struct Lines : Good { using ServerMessage = int; };
Task<int> task();
Task<void> use(Env& env, rpc::Peer& peer, rpc::Server& server) {
  co_await peer.call(Good(), Duration());
"""
CURES = {
    "co_await peer.call(Nameless(), Duration());": "a request needs `static constexpr std::string_view name",
    "co_await peer.call(Pointer(), Duration());": "give it `auto fields()",
    "co_await peer.call(Copies(), Duration());": "`fields()` must return references",
    "server.on<Good>([](Good) { return std::string(); });": "a handler must take `const Request&`",
    "rpc::ClientStream stream(peer, Good());": "the request of a stream needs `using ServerMessage",
    "server.on_stream<Lines>([](Lines) {});": "the handler of a stream must take",
    "co_await offload(env, 7);": "offload needs a function without parameters",
    "co_await offload(env, &task);": "offload needs a plain function",
    "co_await with_grace(env.clock, Duration(), &task);": "with_grace needs a Task or an operation",
    "auto coroutine = []() -> Task<Result<int>> { co_return std::error_code(); };": "`co_return failure(error)`",
    "co_await race(task(), env.clock.sleep_for(Duration()));": "`race(env.executor, a, b)`",
    'env.probes.publish("term");': "pairs of a name and a value",
}


def run_compiler(source, *options):
    includes = [f"-I{ROOT / each}/include" for each in ("core", "service/rpc", "service/asio")]
    return subprocess.run([COMPILER, "-std=c++23", *options, *includes, "-xc++", "-"],
                          input=source, capture_output=True, text=True, check=False)


def errors_of(source, *options):
    return [line for line in run_compiler(source, "-fsyntax-only", *options).stderr.splitlines() if "error:" in line]


class Misuse(unittest.TestCase):
    def test_each_mistake_gives_one_error(self):
        errors = errors_of(START + "\n".join(CURES) + "\n}")
        self.assertEqual(len(errors), len(CURES), errors)
        for cure in CURES.values():
            self.assertTrue(any(cure in each for each in errors), cure)

    def test_a_missing_co_await(self):
        source = """#include <piccolo/core/task.hpp>
            piccolo::Task<int> task();
            bool tested() { return !task(); }
            int used() { return *task(); }"""
        self.assertEqual(run_compiler(source, "-fsyntax-only").stderr.count("put `co_await` before the call"), 2)

    def test_asio_before_the_bridge(self):
        errors = errors_of("#include <boost/asio/detail/config.hpp>\n#include <piccolo/asio/detail/boost.hpp>\n")
        self.assertIn("before Boost.Asio", errors[0])

    def test_a_newer_boost(self):
        source = """#include <boost/version.hpp>
            #undef BOOST_VERSION
            #define BOOST_VERSION 109400
            #include <piccolo/asio/detail/boost.hpp>"""
        errors = run_compiler(source, "-M").stderr
        self.assertEqual(errors.count("error:"), 1, errors)
        self.assertIn("-DPICCOLO_ALLOW_UNTESTED_BOOST", errors)
        allowed = run_compiler(source, "-M", "-DPICCOLO_ALLOW_UNTESTED_BOOST")
        self.assertEqual(allowed.returncode, 0, allowed.stderr)

    def test_standalone_asio_on_the_bridge(self):
        errors = errors_of("""#include <piccolo/asio/context.hpp>
            namespace asio { struct io_context { using executor_type = int; int poll_one(); void restart(); }; }
            struct Library { explicit Library(asio::io_context& io); };
            void use(piccolo::bridge::Context& io) { Library library(io); }""")
        self.assertEqual(len(errors), 1, errors)
        self.assertIn("posix::function_node", errors[0])

    def test_asio_in_a_version_namespace(self):
        errors = errors_of("#include <piccolo/asio/detail/internals/symbols.hpp>\n", "-DBOOST_ASIO_VERSION_NAMESPACE=v1")
        self.assertIn("does not know this layout of Asio", errors[0])

    def test_asio_with_other_members(self):
        edits = {
            "boost/asio/detail/scheduler.hpp": ("bool task_interrupted_;", "int task_interrupted_;"),
            "boost/asio/detail/io_object_impl.hpp": ("executor_type executor_;", "executor_type executor_; long added_;"),
        }
        headers = run_compiler("#include <utility>\n" + "".join(f"#include <{each}>\n" for each in edits), "-M").stdout.split()
        with tempfile.TemporaryDirectory() as overlay:
            for name, (old, new) in edits.items():
                text = Path(next(each for each in headers if each.endswith(name))).read_text(encoding="utf-8")
                self.assertIn(old, text)
                Path(overlay, name).parent.mkdir(parents=True, exist_ok=True)
                Path(overlay, name).write_text(text.replace(old, new), encoding="utf-8")
            use = "void use(boost::asio::io_context& io) { boost::asio::steady_timer timer(io); }"
            errors = "\n".join(errors_of(f"#include <piccolo/asio/context.hpp>\n{use}\n", f"-I{overlay}"))
        self.assertIn("does not know the scheduler of this Asio", errors)
        self.assertIn("does not know the I/O objects of this Asio", errors)


unittest.main()
