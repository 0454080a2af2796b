"""The projects of docs/reference/cmake.md, installed and as a subproject: install_test.py BUILD_TREE [words of CMake]"""

import json
import os
import re
import runpy
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PICCOLO = Path(__file__).resolve().parent.parent.parent
PAGE = (PICCOLO / "docs/reference/cmake.md").read_text(encoding="utf-8")
PROJECT, TESTS, FETCH = re.findall(r"```cmake\n(.*?)```", PAGE, re.DOTALL)
FIND = re.search(r"find_package.*\n", PROJECT)[0]
HEAD = PROJECT[: PROJECT.index(FIND)]
RUN_TEST = "enable_testing()\nadd_test(NAME version COMMAND piccolo::piccolo-run --version)\n"
CONFIG = '[node.db]\nrun = "sleep 1000"\n'
# The CMake package of each Debian package that has one.
CMAKE_NAMES = {"libfmt-dev": "fmt", "libtomlplusplus-dev": "tomlplusplus", "libspdlog-dev": "spdlog", "libzydis-dev": "zydis",
               "libboost1.81-dev": "Boost", "libcli11-dev": "CLI11", "nlohmann-json3-dev": "nlohmann_json"}  # fmt: skip
HAS_POSIX = os.uname().machine == "x86_64"
os.environ.pop("CMAKE_BUILD_TYPE", None)
os.environ["CXXFLAGS"] = re.sub(r"(^| )-(O|W|std=)\S*", "", os.environ.get("CXXFLAGS", ""))


def documented_packages(component, to_build):
    """The packages of CMAKE_NAMES that the table gives for a component and those that it uses."""
    cells = re.search(rf"(?m)^\| `piccolo::{component}` \|(.*)\|$", PAGE)[1].split("|")
    used, linked, built = (re.findall(r"`([^`]+)`", cell) for cell in cells[1:])
    own = set(linked + built * to_build) & set(CMAKE_NAMES)
    return own.union(*(documented_packages(each, to_build) for each in used))


def only(packages):
    """Words that make CMake miss all other packages."""
    return [f"-DCMAKE_DISABLE_FIND_PACKAGE_{name}={int(debian not in packages)}" for debian, name in CMAKE_NAMES.items()]


class UserProject(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = Path(folder.name).resolve()
        shutil.copy(PICCOLO / "examples/hello/main.cpp", self.root)
        (self.root / "redis.toml").write_text(CONFIG, encoding="utf-8")

    def run_all(self, *words, code=0, **more):
        done = subprocess.run(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False, **more)
        self.assertEqual(done.returncode, code, done.stdout)
        return " ".join(done.stdout.split())  # CMake wraps its messages

    def configure(self, project, *words, code=0):
        (self.root / "CMakeLists.txt").write_text(project, encoding="utf-8")
        return self.run_all("cmake", "-S", self.root, "-B", self.root / "build", *sys.argv[2:], *words, code=code)

    def check_components(self, find, to_build, *words):
        """Each component needs the packages that the page lists, and no others. `find` gives the lines that provide it."""
        listed = runpy.run_path(str(Path(__file__).resolve().parents[1] / "lint/components.py"))["COMPONENTS"]
        for component in [each.name for each in listed if "public" in each.kind and (HAS_POSIX or "x86" not in each.kind)]:
            project = f"{HEAD}{find}add_executable(user main.cpp)\ntarget_link_libraries(user PRIVATE piccolo::{component})\n"
            needed = documented_packages(component, to_build)
            with self.subTest(component):
                self.configure(project, *words, *only(needed))
                absent = needed - {"libfmt-dev"} or needed
                told = self.configure(project, *words, *only(needed - absent), code=1)
                named = re.search(r"CMake Error.*? On Debian: apt-get satisfy '([^']*)'", told)[1]
                self.assertEqual(set(re.findall(r"[\w.-]+", named)) & set(CMAKE_NAMES), absent)


class Installed(UserProject):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        subprocess.run(["cmake", "--install", sys.argv[1], "--prefix", Path(folder.name) / "first"], check=True,
                       stdout=subprocess.DEVNULL)  # fmt: skip
        cls.prefix = (Path(folder.name) / "first").rename(Path(folder.name) / "moved here")
        cls.path = f"-DCMAKE_PREFIX_PATH={cls.prefix}"

    def test_the_project_builds_and_runs(self):
        self.run_all(self.prefix / "bin/piccolo", "--version")
        self.configure(PROJECT + TESTS + RUN_TEST if HAS_POSIX else PROJECT.replace(" piccolo-run", ""), self.path)
        self.run_all("cmake", "--build", self.root / "build")
        hello = self.root / "build/hello"
        self.assertIn("all 20 seeds passed", self.run_all(hello, "sim", "--seeds", "1..20", "--shard", "none"))
        self.run_all(sys.executable, "-B", PICCOLO / "tests/e2e/hello_test.py", env=os.environ | {"HELLO": str(hello)})
        if HAS_POSIX:
            told = self.run_all("ctest", "--test-dir", self.root / "build", "--verbose")
            for text in ("piccolo-run 0.", "all 100 seeds passed", "all 10 seeds passed"):
                self.assertIn(text, told)

    def test_a_copied_example_is_a_project(self):
        names = [each.parent.name for each in (PICCOLO / "examples").glob("*/CMakeLists.txt")]
        self.assertIn("counter", names)
        for name in set(names) - {"raft"} - (set() if HAS_POSIX else {"asio"}):  # only Debian 12 has that libraft
            with self.subTest(name):
                self.run_all(self.prefix / "bin/piccolo", "example", name, cwd=self.root)
                build = self.root / name / "build"
                self.assertNotIn("Warning", self.run_all("cmake", "-S", build.parent, "-B", build, *sys.argv[2:], self.path))
                self.assertNotIn("-lpiccolo", self.run_all("ninja", "-C", build, "-t", "commands", "all"))
        self.run_all("cmake", "--build", self.root / "tickets/build")
        told = self.run_all(self.root / "tickets/build/tickets", "sim", "--world", "record-log", "--shard", "none")
        self.assertIn("all 100 seeds passed", told)

    def test_a_shared_library_links_the_simulator(self):
        (self.root / "start.cpp").write_text("int start(int, char**);\nint main(int argc, char** argv) { return start(argc, argv); }\n")
        self.configure(f"{HEAD}{FIND.replace(' piccolo-run', '')}add_library(world SHARED main.cpp)\nadd_executable(user start.cpp)\n"
                       "target_compile_definitions(world PRIVATE main=start)\ntarget_link_options(world PRIVATE LINKER:-z,defs)\n"
                       "target_link_libraries(world PRIVATE piccolo::sim piccolo::net_real)\ntarget_link_libraries(user PRIVATE world)\n",
                       self.path)
        self.run_all("cmake", "--build", self.root / "build")
        self.assertIn("all 20 seeds passed", self.run_all(self.root / "build/user", "sim", "--seeds", "1..20", "--shard", "none"))

    def test_the_libraries_share_no_symbol_with_the_boost_of_a_program(self):
        archives = [each for each in self.prefix.glob("lib*/**/libpiccolo_*.a") if each.read_bytes().startswith(b"!<arch>")]
        listed = self.run_all("nm", "--extern-only", "--format=just-symbols", *archives)
        symbols = set(listed.split())
        for part in ("4asio", "6system", "13re_detail_", "5beast"):
            self.assertTrue(any(f"13piccolo_boost{part}" in each for each in symbols), part)
        shared = {each for each in symbols if re.search(r"(?<![a-z]_)(boost|asio_)|4mpl_", each) and "piccolo_boost" not in each}
        # Weak references, which tell Piccolo whether the program has Asio's signals or Boost.Test.
        self.assertEqual(shared, {"boost_asio_signal_handler", "asio_signal_handler",
                                  "_ZN5boost9unit_test9framework16test_in_progressEv"})

    def test_a_project_without_a_compiler_finds_the_programs(self):
        head = "cmake_minimum_required(VERSION 4.4)\nproject(user NONE)\nfind_package(piccolo REQUIRED COMPONENTS "
        self.configure(f"{head}piccolo)\nadd_test(NAME t COMMAND $<TARGET_FILE:piccolo::piccolo>)\n", self.path)
        self.assertIn("add CXX to project()", self.configure(f"{head}sim)\n", self.path, code=1))

    def test_headers_include_only_installed_headers(self):
        include = self.prefix / "include"
        headers = list(include.rglob("*.hpp"))
        self.assertGreater(len(headers), 50)
        for header in headers:
            for name in re.findall(r'^#include "(.*)"', header.read_text(encoding="utf-8"), re.MULTILINE):
                self.assertTrue((include / name).is_file(), f"{header} includes {name}")

    def test_the_package_names_no_file_of_this_machine(self):
        files = list(self.prefix.glob("lib*/**/cmake/piccolo/*.cmake"))
        self.assertGreater(len(files), 5)
        for file in files:
            paths = rf"/usr/(lib|include)/\w+-|(?<!/lib){re.escape(str(PICCOLO))}/"  # a checkout can be /piccolo
            self.assertNotRegex(file.read_text(encoding="utf-8"), paths, file)

    def test_it_satisfies_all_earlier_versions(self):
        for version in ("", "0.1", "0.1.0", "0.2", "0.3", "0.4"):
            self.configure(HEAD + f"find_package(piccolo {version} REQUIRED)\n" * 2, self.path)
        self.assertIn("compatible", self.configure(f"{HEAD}find_package(piccolo 99 REQUIRED)\n", self.path, code=1))

    def test_a_component_needs_only_its_packages(self):
        self.check_components("find_package(piccolo REQUIRED)\n", False, self.path)

    def test_components_can_be_required_or_optional(self):
        def find(words, code):
            project = f'{HEAD}find_package(piccolo {words})\nmessage("found: ${{piccolo_net_sim_FOUND}} ${{piccolo_sim_FOUND}}")\n'
            return self.configure(project, self.path, *only({"libfmt-dev"}), code=code)

        self.assertIn("found: TRUE FALSE", find("REQUIRED COMPONENTS net_sim OPTIONAL_COMPONENTS sim", 0))
        self.assertIn("apt-get satisfy 'libtomlplusplus-dev'", find("REQUIRED COMPONENTS net_sim sim", 1))
        self.assertIn("no component `simm`. It has: core, config,", find("REQUIRED COMPONENTS simm", 1))


class Subproject(UserProject):
    def test_a_component_needs_only_its_packages(self):
        self.check_components(f'add_subdirectory("{PICCOLO}" piccolo EXCLUDE_FROM_ALL)\n', True)

    def test_the_simulator_does_not_build_the_store(self):
        self.configure(PROJECT.replace(FIND, f'add_subdirectory("{PICCOLO}" piccolo)\n'))
        commands = self.run_all("ninja", "-C", self.root / "build", "-t", "commands", "all")
        self.assertIn("libpiccolo_compat_sim.a", commands)
        self.assertNotRegex(commands, "libpiccolo_(store|raft|node_world)")

    def test_only_what_is_linked_is_built(self):
        self.configure(PROJECT.replace(FIND, FETCH), f"-DFETCHCONTENT_SOURCE_DIR_PICCOLO={PICCOLO}")
        commands = self.run_all("ninja", "-C", self.root / "build", "-t", "commands", "all")
        self.assertEqual(set(re.findall(r"libpiccolo_(\w+)[.]a", commands)),
                         {"core", "config", "os", "net_real", "net_sim", "sim", "program_file"})

    def preprocess_boost(self, lines, *words):
        """What the compiler sees of a source for each use of Boost, if a project has these lines before Piccolo."""
        self.configure(f'{HEAD}{lines}add_subdirectory("{PICCOLO}" piccolo)\n', "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON",
                       "-DPICCOLO_UNITY=OFF", *words)
        commands = json.loads((self.root / "build/compile_commands.json").read_text(encoding="utf-8"))
        texts = {}
        for source in ("net_real/src/loop.cpp", "support/config/src/pattern.cpp", "sim/src/trace/traffic/http.cpp"):
            command = shlex.split(next(each["command"] for each in commands if each["file"].endswith(source)))
            texts[source] = self.run_all(*command[: command.index("-o")], "-E", "-P", PICCOLO / source, cwd=self.root / "build")
        return texts

    def test_the_boost_of_the_project_does_not_reach_piccolo(self):
        alone = self.preprocess_boost("")
        self.assertNotIn("Boost_DIR", (self.root / "build/CMakeCache.txt").read_text(encoding="utf-8"))
        other = self.root / "other/include"
        (other / "boost").mkdir(parents=True)
        (other / "boost/version.hpp").write_text("#define BOOST_VERSION 109100\n", encoding="utf-8")
        (other / "boost/config.hpp").write_text("#error the Boost of the project\n", encoding="utf-8")
        beside = self.preprocess_boost(f"""
            add_library(Boost::headers INTERFACE IMPORTED)
            target_include_directories(Boost::headers INTERFACE "{other}")
            target_compile_definitions(Boost::headers INTERFACE BOOST_ASIO_ENABLE_HANDLER_TRACKING)
            link_libraries(Boost::headers)
            include_directories(BEFORE "{other}")
            add_compile_definitions(BOOST_ASIO_DISABLE_THREADS BOOST_NO_EXCEPTIONS=1 BOOST_REGEX_MAX_BLOCKS=1)
            add_compile_options(-DBOOST_ASIO_SEPARATE_COMPILATION -DBOOST_BEAST_SEPARATE_COMPILATION)
            """, f"-DCMAKE_PREFIX_PATH={other.parent}",
            f"-DCMAKE_CXX_FLAGS={os.environ['CXXFLAGS']} -DBOOST_ASIO_DISABLE_EPOLL -DBOOST_ASIO_NO_DEPRECATED")
        for source, text in alone.items():
            self.assertTrue("namespace piccolo_boost" in text, f"{source} has no private Boost")
            self.assertTrue(text == beside[source], f"the project's Boost changes {source}")

    def repository(self):
        """The address of a git repository with the files of this checkout, committed or not."""
        copy = self.root / "piccolo.git"
        shutil.copytree(PICCOLO, copy, symlinks=True,  # the gallery links its packages into the checkout
                        ignore=lambda folder, _: ["build", ".git"] if Path(folder) == PICCOLO else [])
        git = ["git", "-C", copy, "-c", "user.name=test", "-c", "user.email=test@localhost", "-c", "commit.gpgsign=false"]
        for words in (["init", "--initial-branch=main"], ["add", "."], ["commit", "--message=All files"]):
            self.run_all(*git, *words)
        return copy.as_uri()

    def test_fetch_content(self):
        """Piccolo is optimised, and the user's project has its own settings. `./dev test-long install -- fetch` also builds it."""
        (self.root / "other.cpp").touch()
        fetch = re.sub(r"https://\S+", self.repository(), FETCH) + "add_library(other STATIC other.cpp)\n"
        project = PROJECT.replace(FIND, fetch) + (TESTS + RUN_TEST) * HAS_POSIX
        told = self.configure(project, "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON", "-DCMAKE_CXX_STANDARD=14")
        self.assertIn("Piccolo's own sources are compiled with -O2", told)
        commands = json.loads((self.root / "build/compile_commands.json").read_text(encoding="utf-8"))
        own = {Path(each["file"]).name: each["command"] for each in commands if Path(each["file"]).parent == self.root}
        self.assertEqual(sorted(own), ["main.cpp", "other.cpp"])
        for command in own.values():
            self.assertNotRegex(command, " -O| -W")
        self.assertIn("-std=gnu++14", own["other.cpp"])
        theirs = [each["command"] for each in commands if Path(each["file"]).parent != self.root]
        self.assertEqual(any("/piccolo-run.dir/" in command for command in theirs), HAS_POSIX)
        self.assertGreater(len(theirs), 5)
        for command in theirs:
            self.assertIn(" -O2 ", command)
            self.assertNotIn("-Werror", command)
            self.assertRegex(command, r" -o \S*/piccolo[a-z_-]*\.dir/")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
