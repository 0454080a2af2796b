"""Rules for Piccolo's own code: includes between components, content of headers, and the length of files and functions."""

import re
from fnmatch import fnmatchcase
from functools import cache
from pathlib import Path

from components import COMPONENTS

RULES = {
    "arrow": "this directory must not include that one: docs/internals/architecture.md has the order",
    "deprecated-header": "a header of an earlier release: include its replacement (docs/changelog.md)",
    "boost": "Boost only through boost_asio.hpp, boost_regex.hpp, boost_beast.hpp and boost_containers.hpp, or in an asio_interop header: hide it behind an interface of core",
    "heavy-header": "toml++, spdlog, nlohmann and xxhash only in .cpp files: declare your own type in the header",
    "cli11": "CLI11 only in sim/src/command/args.cpp, because it is slow to compile: use piccolo/sim/detail/args.hpp",
    "one-of-each": "use ChildProcess, FileDescriptor, FileReplacement or Symbolizer of support/os instead of a second copy",
    "simulated": "code must not ask whether it is simulated: hide the difference behind the environment's interfaces",
    "marker": "an unfinished-work marker: finish it, or open an issue",
    "exit-code-ignored": "with this property, ctest ignores the exit code: use piccolo_command_test",
    "final-newline": "the file does not end in a newline: add one",
    "pragma-once": "a header without #pragma once: make it the first directive",
    "log-words": "text is formatted before the log call: pass the value itself, or use in_words()",
    "function-length": "a function of more than 70 lines: split it",
    "file-length": "a file that is too long (500 lines, tests 700): split it by topic",
}
# The components that each one may include.
_ROOMS = {
    "core": {"core"},
    "support/config": {"core", "support/config"},
    "support/os": {"core", "support/os"},
    "service/rpc": {"core", "service/rpc"},
    "service/tls": {"core", "support/config", "service/tls"},
    "service/asio": {"core", "service/asio"},
    "service/raft": {"service/raft"},
    "service/consensus": {"core", "support/config", "service/raft", "service/consensus"},
    "service/consensus/world": {"core", "net_sim", "sim", "service/raft", "service/consensus", "service/consensus/world"},
    "net_real": {"core", "support/os", "net_real"},
    "service/replication": {"core", "support/config", "support/os", "service/rpc", "service/tls", "service/raft", "service/consensus", "net_real", "service/replication"},
    "service/replication/world": {"core", "support/config", "service/rpc", "service/tls", "net_sim", "sim", "service/raft", "service/consensus", "service/consensus/world", "service/replication", "service/replication/world"},
    "net_sim": {"core", "net_sim"},
    "sim": {"core", "support/config", "support/os", "service/rpc", "net_sim", "sim"},
    "programs/posix": {"core", "support/os", "net_sim", "programs/posix"},
    "programs": {"core", "support/config", "support/os", "net_sim", "sim", "programs/posix", "programs"},
    "programs/compose": {"core", "support/config", "support/os", "sim", "programs/compose"},
    "programs/file": {"core", "support/config", "support/os", "sim"},
    "programs/image": {"core", "support/config", "support/os", "programs/image"},
    "programs/bundle": {"core", "support/config", "support/os", "sim", "programs", "programs/compose", "programs/image", "programs/bundle"},
    "cli/run": {"programs/bundle"},
    "nodes/echo": {"core", "support/config", "nodes/echo"},
    "nodes/store/server": {"core", "support/config", "service/tls", "nodes/echo", "service/raft", "service/consensus", "nodes/store/server"},
    "nodes/echo/world": {"core", "support/config", "net_sim", "sim", "nodes/echo", "nodes/echo/world"},
    "nodes/store/world": {"core", "support/config", "service/tls", "net_sim", "sim", "nodes/echo", "nodes/echo/world", "service/raft", "service/consensus", "service/consensus/world", "nodes/store/server", "nodes/store/world"},
    "cli": {"core", "support/config", "support/os", "service/tls", "net_real", "net_sim", "sim", "nodes/echo", "service/raft", "service/consensus", "nodes/store/server", "nodes/store/world", "nodes/echo/world", "cli"},
}
assert set(_ROOMS) == {each.directory for each in COMPONENTS if not each.directory.startswith("compat")}, \
    "give each component of cmake/components.txt a row in _ROOMS"
# The folders of sim/src: each may include itself and those before it.
_SIM_FOLDERS = ("faults", "scenario", "secrets", "run", "check", "trace", "results", "workers", "search", "command")
# The same for programs/posix/src.
_POSIX_FOLDERS = ("machine", "memory", "image", "coverage", "files", "fs", "time", "sockets", "process", "scheduler", "terminal", "proc", "calls", "debug")
# The same for programs/src.
_PROGRAMS_FOLDERS = ("launch", "checks", "output", "health", "sweep", "phases", "antithesis", "crash_test")
_ROOT = Path(__file__).resolve().parent.parent.parent
_DETERMINISTIC = tuple(each.directory + "/" for each in COMPONENTS if "real" not in each.kind)
# (files, rules, reason why this is safe)
_ALLOWED = [
    ("nodes/echo/*", {"det-float"}, "the node does not use it for decisions"),
    ("nodes/store/*", {"det-float"}, "the store does not use it for decisions"),
    ("core/*", {"det-float"}, "the runtime does not use it for decisions"),
    ("sim/src/trace/traffic/words.cpp", {"det-float"}, "it only prints the numbers of other programs"),
    ("sim/src/trace/export/perfetto.cpp", {"det-float"}, "the format has times in microseconds, with decimals"),
    ("service/asio/src/blocking_calls.cpp", {"det-thread"}, "waits for real descriptors, which a simulation refuses"),
    ("sim/include/piccolo/sim/campaign.hpp", {"det-thread"}, "a flag that ends the campaign early"),
    ("sim/include/piccolo/sim/detail/decision.hpp", {"det-thread"}, "a flag that ends the search early"),
    ("sim/include/piccolo/sim/detail/shrink.hpp", {"det-thread"}, "a flag that ends the search early"),
    ("sim/src/workers/*", {"det-thread", "det-clock", "det-process", "det-static", "det-thread-local"}, "runs complete simulations in parallel and measures them from outside"),
    ("sim/src/secrets/*", {"det-process", "det-static"}, "only changes the outputs of a command"),
    ("sim/src/search/*", {"det-thread", "det-clock"}, "limits the time of many runs"),
    ("sim/src/results/*", {"det-clock", "det-process", "det-static", "det-thread-local"}, "tells the results of runs that have ended"),
    ("sim/include/piccolo/sim/adapters/*", {"det-static", "det-process"}, "finds the run to which a test framework's assertion belongs"),
    ("sim/src/run/frameworks/*", {"det-thread", "det-static", "det-thread-local"}, "finds the run to which a test framework's assertion belongs"),
    ("compat/frameworks/*", {"det-thread", "det-static", "det-thread-local"}, "finds the run to which a test framework's assertion belongs"),
    ("sim/src/run/real_calls/*", {"det-thread", "det-static", "det-thread-local"}, "watches the real system calls of a run"),
    ("sim/src/command/*", {"det-thread", "det-clock", "det-process", "det-static", "det-thread-local"}, "the command line, which is outside of the runs"),
    ("service/consensus/*/offline.?pp", {"det-process"}, "only the commands for operators call it"),
    ("service/consensus/src/offline/*", {"det-process"}, "only the commands for operators call it"),
    ("service/replication/src/blocking/*", {"det-thread", "det-process"}, "the client for ordinary threads, which no simulated node uses"),
    ("service/replication/src/command/*", {"det-process"}, "the command line, which only runs in production"),
    ("service/replication/world/src/shifted_clock.cpp", {"det-clock", "det-process", "det-static", "det-thread-local"}, "shifts the real clock, to show that the user's code reads it"),
    ("service/rpc/*", {"det-float"}, "it only encodes the numbers of programs"),
    ("service/tls/src/simulated.cpp", {"det-thread-local"}, "a cache whose content does not depend on earlier runs"),
    ("service/asio/*/loop.?pp", {"det-thread", "det-sleep", "det-thread-local"}, "notices another thread; set only while a handler runs"),
    ("service/asio/*_timer.hpp", {"det-clock"}, "in a node, the standard clocks are those of its Env"),
    ("service/asio/src/standard_clocks.cpp", {"det-clock"}, "reads the real clock only outside of simulated programs"),
    ("core/*/node_clock.hpp", {"det-thread-local"}, "set only while a program runs"),
    ("service/asio/*/websocket.hpp", {"det-random", "det-thread-local"}, "only for a real io_context"),
    ("core/*/executor.hpp", {"det-thread"}, "only notices a use from another thread"),
    ("core/src/thread_role.cpp", {"det-thread-local"}, "only notices a use from another thread"),
    ("net_sim/src/sim_workers.cpp", {"det-thread", "det-sleep"}, "only notices a use from another thread"),
    ("core/*/inbox_state.?pp", {"det-thread"}, "in a simulation, only one thread takes the lock"),
    ("service/rpc/*/decode_budget.hpp", {"det-thread-local", "det-static"}, "set only while a message is decoded"),
    ("core/*/block_pool*", {"det-thread-local"}, "recycles memory; programs cannot observe which block they get"),
    ("nodes/store/server/src/scripts/frozen/replay.cpp", {"det-thread-local"}, "the interpreter is reset after each script"),
    ("core/*/frame_pool*", {"det-thread-local"}, "counts the frames of a thread to find leaks"),
]
# A log call with text that was formatted before the call.
_LOG_WORDS = re.compile(
    r"\blog_?\s*\.\s*(?:log|debug|info|warn|error)\s*\((?:\"[^\"]*\"|[^;\"])*?"
    r"\b(?:error_name|format_duration|format_seconds|to_string|fmt\s*::\s*format)\s*\("
)
# What os/ wraps. Many classes have a member `close` or `rename`, so those count only with a namespace.
_WRAPPED = re.compile(
    r"(?:(?<![\w>])(?:std::filesystem|std|fs)?::(?:close|rename|v?fork|system|waitpid)"
    r"|(?:[^\w\s.>:&]|\breturn)\s*(?:v?fork|system|waitpid)|\b(?:popen|posix_spawnp?|dwfl_begin))\s*\("
)
# Where the rule applies, and the files there that need the calls themselves.
_USES_OS = (*(each.directory + "/" for each in COMPONENTS if each.name != "os"), "bench/")
_RAW_CALLS = ("bench/posix/program.cpp", "bench/real/servers/raw_epoll.cpp")
_PRIVATE_BOOST = ("service/asio/include/piccolo/asio/detail/boost.hpp", "net_real/src/boost_asio.hpp", "support/config/src/boost_regex.hpp", "sim/src/trace/traffic/boost_beast.hpp",
                  "nodes/store/server/src/keyspace/boost_containers.hpp")
# The second does not link `sim`.
_USES_CLI11 = ("sim/src/command/args.cpp", "tests/storage/live/main.cpp",
               "examples/gateway/node.cpp", "examples/journal/node.cpp")  # users copy these, and args.hpp is not public
_FUNCTION_LINES = 70
_CODE = (".cpp", ".hpp", ".h", ".py", ".sh", ".cmake", ".js", ".html", "CMakeLists.txt", "/dev", "/.ci/run")
# Split, so that this file does not contain them.
_MARKERS = re.compile(r"\b(?:" + "|".join(("TO" "DO", "FIX" "ME", "X" "XX", "HA" "CK")) + r")\b")


def applies(path, rule):
    """Whether a rule of lint/ applies to this file."""
    if not rule.startswith("det-"):
        return True
    is_allowed = any(fnmatchcase(path, files) and rule in rules for files, rules, _ in _ALLOWED)
    return path.startswith(_DETERMINISTIC) and not is_allowed


def check_text(path, text):
    """Any file of the project."""
    room = room_of(path)
    findings = [(number, "marker") for number, line in enumerate(text.split("\n"), 1) if _MARKERS.search(line)]
    if path.endswith(("CMakeLists.txt", ".cmake")):
        numbered = enumerate(text.split("\n"), 1)
        findings += [(number, "exit-code-ignored") for number, line in numbered if "PASS_REGULAR_EXPRESSION" in line]
    lines = text.count("\n") + (not text.endswith("\n"))
    if room in _ROOMS and text and not text.endswith("\n"):
        findings.append((lines, "final-newline"))
    if ("/" + path).endswith(_CODE) and lines > (700 if room == "tests" else 500):
        findings.append((1, "file-length"))
    return findings


def check_cxx(source):
    findings = _includes(source) + _deprecated_includes(source) + _functions(source, 0, len(source.tokens))
    findings += [(token.line, "simulated") for token in source.tokens if token.text == "is_simulated"]
    findings += [(source.code.count("\n", 0, found.start()) + 1, "log-words") for found in _LOG_WORDS.finditer(source.code)]
    findings += _second_copies(source)
    is_header = source.path.endswith((".hpp", ".h"))
    if is_header and not re.search(r"^\s*#\s*pragma\s+once\b", source.code, re.MULTILINE):
        findings.append((1, "pragma-once"))
    return findings


def includes(source):
    """(line, included file) of each #include."""
    for number, line in enumerate(source.text.split("\n"), 1):
        found = re.match(r'\s*#\s*include\s*[<"]([^>"]+)[>"]', line)
        if found:
            yield number, found[1]


def room_of(path):
    """The component of a file."""
    return max((room for room in _ROOMS if path.startswith(room + "/")), key=len, default=path.split("/")[0])


@cache
def _owner_of(header):
    """The component that has this header, or else its directory. None for headers of other projects."""
    if not header.startswith("piccolo/"):
        return None
    owners = (room for path in (header, Path(header).parent) for room in _ROOMS if (_ROOT / room / "include" / path).exists())
    return next(owners, header.split("/")[1])


@cache
def _public_folder(header):
    """The folder of sim/src with the source of a public header, or None if it has no source."""
    for source in (_ROOT / "sim/src").rglob(Path(header).stem + ".cpp"):
        return source.relative_to(_ROOT / "sim/src").parts[0]
    return None


def _contradicts_sim_order(path, target):
    if not path.startswith("sim/src/"):
        return False
    here = path.split("/")[2]
    there = _public_folder(target) if target.startswith("piccolo/sim/") else target.split("/")[0]
    return here in _SIM_FOLDERS and there in _SIM_FOLDERS and _SIM_FOLDERS.index(there) > _SIM_FOLDERS.index(here)


def _contradicts_order(path, target, root, folders):
    here, there = path.removeprefix(root).split("/")[0], target.rpartition("/")[0].split("/")[0]
    return here in folders and there in folders[folders.index(here) + 1:]


def _includes(source):
    findings = [(line, "cli11") for line, target in includes(source)
                if target.startswith("CLI/") and source.path not in _USES_CLI11]
    room, name = room_of(source.path), source.path.split("/")[-1]
    if room not in _ROOMS:
        return findings
    for line, target in includes(source):
        own = _owner_of(target)
        forbidden = own in _ROOMS and own not in _ROOMS[room]
        is_out_of_order = (_contradicts_sim_order(source.path, target)
                           or _contradicts_order(source.path, target, "programs/posix/src/", _POSIX_FOLDERS)
                           or _contradicts_order(source.path, target, "programs/src/", _PROGRAMS_FOLDERS))
        if forbidden or target.startswith("../") or is_out_of_order:
            findings.append((line, "arrow"))
        elif target.startswith(("boost/", "asio")) and not source.path.startswith("sim/include/piccolo/sim/adapters/"):
            if not name.startswith("asio_interop") and source.path not in _PRIVATE_BOOST:
                findings.append((line, "boost"))
        elif target == "nlohmann/json_fwd.hpp" and "/src/" in source.path:
            continue  # intended for headers
        elif target.startswith(("toml++/", "spdlog/", "nlohmann/", "xxhash")) and not name.endswith(".cpp"):
            findings.append((line, "heavy-header"))
    return findings


def _second_copies(source):
    if not source.path.startswith(_USES_OS) or source.path in _RAW_CALLS:
        return []
    lines = [source.code.count("\n", 0, found.end()) + 1 for found in _WRAPPED.finditer(source.code)]
    lines += [line for line, literal in source.literals if "addr2line" in literal]
    return [(line, "one-of-each") for line in lines]


def _deprecated_includes(source):
    """Public headers include their deprecated members from piccolo/compat. All else in compat is for old programs."""
    if source.path.startswith("compat/"):
        return []
    return [
        (line, "deprecated-header")
        for line, target in includes(source)
        if target.startswith("piccolo/")
        and any((_ROOT / directory / target).is_file() for directory in ("compat/include", "compat/sim/include"))
        and not (target.startswith("piccolo/compat/") and "/include/" in source.path)
    ]


def _functions(source, here, end):
    """Functions that are too long, between two tokens of a namespace or class body."""
    findings, head = [], []
    while here < end:
        text, line = source.tokens[here]
        after = source.after_group(here)
        if text == "<" and head == ["template"]:
            here, head = max(source.after_angles(here), here + 1), []
            continue
        if text == "{" and not _initialises(head):
            if head and {"namespace", "class", "struct", "union", "enum", "extern"} & set(head) and "(" not in head:
                findings += _functions(source, here + 1, after - 1)
            elif "(" in head and source.at(after - 1) == "}":
                length = source.tokens[after - 1].line - line + 1
                if length > _FUNCTION_LINES:
                    findings.append((line, "function-length"))
            head = []
        elif text == ";":
            head = []
        else:
            head.append(text)
        here = after if text in ("(", "[", "{") else here + 1
    return findings


def _initialises(head):
    """Whether a `{` after these tokens starts a value, as in `x = {` or `: a_{`."""
    if "=" in head and "operator" not in head:
        return True
    initialisers = "(" in head and ":" in head[head.index("("):]
    return initialisers and bool(re.match(r"[\w>]", head[-1]))
