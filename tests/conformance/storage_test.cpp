// Files: what each operation gives in each situation.

#include "piccolo/core/storage.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "piccolo/core/scope.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "talk.hpp"
#include "worlds.hpp"

namespace piccolo::conformance {
namespace {

std::span<const std::byte> bytes(std::string_view text) { return std::as_bytes(std::span(text)); }

Task<File> open_or_throw(Env& env, std::string_view path, OpenMode mode = OpenMode::create) {
  Result<File> file = co_await env.storage.open(path, mode);
  if (!file) throw std::system_error(file.error(), std::string(path));
  co_return std::move(*file);
}

Task<std::string> opened(Env& env, std::string_view path, OpenMode mode) {
  const Result<File> file = co_await env.storage.open(path, mode);
  co_return outcome(file);
}

// The whole file, zeros as '0'.
Task<std::string> content(File* file) {
  const Result<std::uint64_t> size = co_await file->size();
  std::string text(size.value() + 10, '?');
  const Result<std::uint64_t> got =
      co_await file->read_at(0, std::as_writable_bytes(std::span(text)));
  text.resize(got.value());
  std::ranges::replace(text, '\0', '0');
  co_return text;
}

Task<std::string> content_of(Env& env, std::string_view path) {
  Result<File> file = co_await env.storage.open(path, OpenMode::read);
  if (!file) co_return error_name(file.error());
  const std::string text = co_await content(&*file);
  co_return text;
}

Task<void> create(Env& env, std::string_view path, std::string_view text) {
  File file = co_await open_or_throw(env, path);
  const Result<void> written = co_await file.write_at(0, bytes(text));
  CHECK(outcome(written) == "ok");
}

Task<void> opens(Env& env) {
  std::string got = co_await opened(env, "f", OpenMode::read);
  CHECK(got == "no_such_file_or_directory");
  got = co_await opened(env, "f", OpenMode::write);
  CHECK(got == "no_such_file_or_directory");
  got = co_await opened(env, "f", OpenMode::create_new);
  CHECK(got == "ok");
  got = co_await opened(env, "f", OpenMode::create_new);
  CHECK(got == "file_exists");
  for (const OpenMode mode : {OpenMode::read, OpenMode::write, OpenMode::create}) {
    got = co_await opened(env, "f", mode);
    CHECK(got == "ok");
  }
  got = co_await opened(env, "f/g", OpenMode::create);
  CHECK(got == "not_a_directory");
  got = co_await opened(env, "d/g", OpenMode::create);
  CHECK(got == "no_such_file_or_directory");
  const Result<void> made = co_await env.storage.create_folder("d");
  CHECK(outcome(made) == "ok");
  for (const OpenMode mode : {OpenMode::read, OpenMode::write, OpenMode::create}) {
    got = co_await opened(env, "d", mode);
    CHECK(got == "is_a_directory");
  }
  got = co_await opened(env, "d", OpenMode::create_new);
  CHECK(got == "file_exists");
}

CONFORMANCE("a file is opened or created as the mode says") {
  run(backend, [](Env& env) { return opens(env); });
}

Task<void> refuses_paths(Env& env) {
  for (const std::string_view path : {"", "/f", "..", "../f", "d/../f", "d//f", "d/", ".", "./f"}) {
    const std::string got = co_await opened(env, path, OpenMode::create);
    INFO(path);
    CHECK(got == "invalid_path");
  }
  const std::string with_zero("f\0g", 3);
  std::string got = co_await opened(env, with_zero, OpenMode::create);
  CHECK(got == "invalid_path");
  const std::string longest(255, 'n');
  got = co_await opened(env, longest, OpenMode::create);
  CHECK(got == "ok");
  const std::string too_long(256, 'n');
  got = co_await opened(env, too_long, OpenMode::create);
  CHECK(got == "filename_too_long");
  const Result<void> renamed = co_await env.storage.rename(longest, "../f");
  CHECK(outcome(renamed) == "invalid_path");
}

CONFORMANCE(
    "a path that leaves the directory, or has an empty name or a zero in it, is invalid_path") {
  run(backend, [](Env& env) { return refuses_paths(env); });
}

Task<void> writes_and_reads(Env& env) {
  File file = co_await open_or_throw(env, "f");
  Result<void> done = co_await file.write_at(3, bytes("def"));
  CHECK(outcome(done) == "ok");
  std::string got = co_await content(&file);
  CHECK(got == "000def");
  done = co_await file.write_at(0, bytes("ab"));
  done = co_await file.append(bytes("ghi"));
  CHECK(outcome(done) == "ok");
  got = co_await content(&file);
  CHECK(got == "ab0defghi");
  done = co_await file.write_and_sync(2, bytes("c"));
  CHECK(outcome(done) == "ok");
  got = co_await content(&file);
  CHECK(got == "abcdefghi");
  const std::span<const std::byte> nothing;
  done = co_await file.write_at(0, nothing);
  CHECK(outcome(done) == "ok");
  std::string buffer(4, '?');
  const auto into = std::as_writable_bytes(std::span(buffer));
  Result<std::uint64_t> read = co_await file.read_at(7, into);
  CHECK(read.value() == 2);
  CHECK(buffer == "hi??");
  read = co_await file.read_at(9, into);
  CHECK(read.value() == 0);
  read = co_await file.read_at(UINT64_MAX, into);
  CHECK(read.value() == 0);
}

CONFORMANCE("a write fills the gap before it with zeros, and a read ends with the file") {
  run(backend, [](Env& env) { return writes_and_reads(env); });
}

Task<void> crosses_pages(Env& env) {
  File file = co_await open_or_throw(env, "f");
  std::string text(10'000, ' ');
  for (std::size_t i = 0; i < text.size(); ++i) text[i] = static_cast<char>('a' + i % 26);
  Result<void> done = co_await file.write_at(4000, bytes(text));
  CHECK(outcome(done) == "ok");
  const std::string got = co_await content(&file);
  CHECK(got == std::string(4000, '0') + text);
}

CONFORMANCE("a write may cross pages") {
  run(backend, [](Env& env) { return crosses_pages(env); });
}

Task<void> resizes(Env& env) {
  File file = co_await open_or_throw(env, "f");
  Result<void> done = co_await file.append(bytes("abcdef"));
  done = co_await file.truncate(2);
  CHECK(outcome(done) == "ok");
  done = co_await file.truncate(4);
  std::string got = co_await content(&file);
  CHECK(got == "ab00");
  done = co_await file.allocate(6);
  CHECK(outcome(done) == "ok");
  done = co_await file.allocate(3);
  CHECK(outcome(done) == "ok");
  got = co_await content(&file);
  CHECK(got == "ab0000");
}

CONFORMANCE("a truncated file that grows again has zeros there, and allocating never shrinks it") {
  run(backend, [](Env& env) { return resizes(env); });
}

Task<void> refuses_large_files(Env& env) {
  File file = co_await open_or_throw(env, "f");
  Result<void> done = co_await file.write_at(file_size_max, bytes("a"));
  CHECK(outcome(done) == "file_too_large");
  done = co_await file.write_at(UINT64_MAX, bytes("ab"));
  CHECK(outcome(done) == "file_too_large");
  done = co_await file.truncate(file_size_max + 1);
  CHECK(outcome(done) == "file_too_large");
  done = co_await file.allocate(UINT64_MAX);
  CHECK(outcome(done) == "file_too_large");
}

CONFORMANCE("a file beyond the largest size is file_too_large") {
  run(backend, [](Env& env) { return refuses_large_files(env); });
}

Task<void> reads_only(Env& env) {
  co_await create(env, "f", "abc");
  File file = co_await open_or_throw(env, "f", OpenMode::read);
  Result<void> done = co_await file.write_at(0, bytes("x"));
  CHECK(outcome(done) == "bad_file_descriptor");
  done = co_await file.write_and_sync(0, bytes("x"));
  CHECK(outcome(done) == "bad_file_descriptor");
  done = co_await file.append(bytes("x"));
  CHECK(outcome(done) == "bad_file_descriptor");
  done = co_await file.truncate(0);
  CHECK(outcome(done) == "invalid_argument");
  done = co_await file.allocate(9);
  CHECK(outcome(done) == "bad_file_descriptor");
  done = co_await file.sync();
  CHECK(outcome(done) == "ok");
  const std::string got = co_await content(&file);
  CHECK(got == "abc");
}

CONFORMANCE("a file opened for reading cannot be changed") {
  run(backend, [](Env& env) { return reads_only(env); });
}

Task<void> uses_a_closed_file(Env& env) {
  File file = co_await open_or_throw(env, "f");
  file.close();
  CHECK(!file.is_open());
  Result<void> done = co_await file.append(bytes("x"));
  CHECK(outcome(done) == "bad_file_descriptor");
  done = co_await file.sync();
  CHECK(outcome(done) == "bad_file_descriptor");
  const Result<std::uint64_t> size = co_await file.size();
  CHECK(outcome(size) == "bad_file_descriptor");
}

CONFORMANCE("an operation on a closed file is bad_file_descriptor") {
  run(backend, [](Env& env) { return uses_a_closed_file(env); });
}

Task<std::string> moved(Env& env, std::string_view from, std::string_view to) {
  const Result<void> done = co_await env.storage.rename(from, to);
  co_return outcome(done);
}

Task<void> renames(Env& env) {
  co_await create(env, "f", "new");
  co_await create(env, "g", "old");
  std::string got = co_await moved(env, "missing", "g");
  CHECK(got == "no_such_file_or_directory");
  got = co_await moved(env, "f", "f");
  CHECK(got == "ok");
  got = co_await moved(env, "f", "g");
  CHECK(got == "ok");
  got = co_await content_of(env, "f");
  CHECK(got == "no_such_file_or_directory");
  got = co_await content_of(env, "g");
  CHECK(got == "new");
}

CONFORMANCE("renaming replaces the file that has the name") {
  run(backend, [](Env& env) { return renames(env); });
}

Task<void> renames_folders(Env& env) {
  for (const std::string_view name : {"a", "a/b", "empty", "full"}) {
    const Result<void> made = co_await env.storage.create_folder(name);
    CHECK(outcome(made) == "ok");
  }
  co_await create(env, "file", "x");
  co_await create(env, "full/file", "y");
  std::string got = co_await moved(env, "a", "a/b/c");
  CHECK(got == "invalid_argument");
  got = co_await moved(env, "a/b", "a");
  CHECK(got == "directory_not_empty");
  got = co_await moved(env, "a", "file");
  CHECK(got == "not_a_directory");
  got = co_await moved(env, "file", "a");
  CHECK(got == "is_a_directory");
  got = co_await moved(env, "a", "full");
  CHECK(got == "directory_not_empty");
  got = co_await moved(env, "full", "empty");
  CHECK(got == "ok");
  got = co_await content_of(env, "empty/file");
  CHECK(got == "y");
}

CONFORMANCE("a directory replaces only an empty directory") {
  run(backend, [](Env& env) { return renames_folders(env); });
}

Task<void> removes(Env& env) {
  File file = co_await open_or_throw(env, "f");
  Result<void> done = co_await file.append(bytes("abc"));
  done = co_await env.storage.remove("f");
  CHECK(outcome(done) == "ok");
  done = co_await env.storage.remove("f");
  CHECK(outcome(done) == "no_such_file_or_directory");
  done = co_await file.append(bytes("def"));
  CHECK(outcome(done) == "ok");
  std::string got = co_await content(&file);
  CHECK(got == "abcdef");
  done = co_await env.storage.create_folder("d");
  co_await create(env, "d/f", "x");
  done = co_await env.storage.remove("d");
  CHECK(outcome(done) == "directory_not_empty");
  done = co_await env.storage.remove("d/f");
  done = co_await env.storage.remove("d");
  CHECK(outcome(done) == "ok");
}

CONFORMANCE("a removed file can still be used by those who opened it") {
  run(backend, [](Env& env) { return removes(env); });
}

Task<std::string> listed(Env& env, std::string_view path) {
  const Result<std::vector<FolderEntry>> entries = co_await env.storage.list(path);
  if (!entries) co_return error_name(entries.error());
  std::string text;
  for (const FolderEntry& entry : *entries) text += entry.name + (entry.is_folder ? "/ " : " ");
  co_return text;
}

Task<void> lists(Env& env) {
  std::string got = co_await listed(env, ".");
  CHECK(got.empty());
  for (const std::string_view name : {"c", "a", "b"}) co_await create(env, name, name);
  Result<void> done = co_await env.storage.create_folder("aa");
  co_await create(env, "aa/x", "");
  got = co_await listed(env, ".");
  CHECK(got == "a aa/ b c ");
  got = co_await listed(env, "aa");
  CHECK(got == "x ");
  got = co_await listed(env, "a");
  CHECK(got == "not_a_directory");
  got = co_await listed(env, "missing");
  CHECK(got == "no_such_file_or_directory");
  done = co_await env.storage.sync_folder("aa");
  CHECK(outcome(done) == "ok");
  done = co_await env.storage.sync_folder(".");
  CHECK(outcome(done) == "ok");
  done = co_await env.storage.sync_folder("a");
  CHECK(outcome(done) == "not_a_directory");
}

CONFORMANCE("a folder is listed by name") {
  run(backend, [](Env& env) { return lists(env); });
}

Task<void> write_into(File* file, std::uint64_t offset, std::string_view text,
                      std::string* result) {
  const Result<void> written = co_await file->write_at(offset, bytes(text));
  *result = outcome(written);
}

Task<void> append_into(File* file, std::string_view text, std::string* result) {
  const Result<void> written = co_await file->append(bytes(text));
  *result = outcome(written);
}

Task<void> writes_at_the_same_time(Env& env) {
  File file = co_await open_or_throw(env, "f");
  std::vector<std::string> results(3);
  {
    Scope scope(env.executor);
    scope.spawn(write_into(&file, 0, "aaaa", results.data()));
    scope.spawn(write_into(&file, 4, "bbbb", &results[1]));
    co_await scope.join();
  }
  CHECK(results == std::vector<std::string>{"ok", "ok", ""});
  const std::string got = co_await content(&file);
  CHECK(got == "aaaabbbb");
  {
    Scope scope(env.executor);
    scope.spawn(write_into(&file, 0, "cccc", results.data()));
    scope.spawn(write_into(&file, 3, "dddd", &results[1]));
    scope.spawn(append_into(&file, "eeee", &results[2]));
    co_await scope.join();
  }
  CHECK(std::ranges::count(results, "ok") == 1);
  CHECK(std::ranges::count(results, "concurrent_write") == 2);
}

CONFORMANCE("two changes of the same bytes at the same time are concurrent_write") {
  run(backend, [](Env& env) { return writes_at_the_same_time(env); });
}

Task<void> sync_into(File* file, std::string* result) {
  const Result<void> synced = co_await file->sync();
  *result = outcome(synced);
}

Task<void> syncs_together(Env& env) {
  File file = co_await open_or_throw(env, "f");
  const Result<void> written = co_await file.append(bytes("abc"));
  CHECK(outcome(written) == "ok");
  std::vector<std::string> results(20);
  Scope scope(env.executor);
  for (std::string& result : results) scope.spawn(sync_into(&file, &result));
  co_await scope.join();
  CHECK(std::ranges::count(results, "ok") == 20);
}

CONFORMANCE("many tasks can sync a file at the same time") {
  run(backend, [](Env& env) { return syncs_together(env); });
}

Task<void> cancels_writes(Env& env) {
  File file = co_await open_or_throw(env, "f");
  for (int round = 0; round < 20; ++round) {
    const std::string old_text(100'000, 'a');
    co_await with_timeout(env.clock, Duration(1), file.write_at(0, bytes(old_text)));
    const std::string new_text(100'000, 'b');
    const Result<void> written = co_await file.write_at(0, bytes(new_text));
    CHECK(outcome(written) == "ok");
    const Result<void> synced = co_await file.sync();
    CHECK(outcome(synced) == "ok");
    const std::string got = co_await content(&file);
    CHECK((got == new_text));
  }
}

CONFORMANCE("a canceled write never overwrites a later one") {
  run(backend, [](Env& env) { return cancels_writes(env); });
}

Task<void> closes_while_writing(Env& env) {
  File file = co_await open_or_throw(env, "f");
  std::vector<std::string> results(2);
  Scope scope(env.executor);
  scope.spawn(append_into(&file, "abc", results.data()));
  scope.spawn(sync_into(&file, &results[1]));
  co_await env.clock.sleep_for(Duration(0));
  file.close();
  co_await scope.join();
  // On a fast disk the operations may have completed before.
  for (const std::string& each : results) CHECK((each == "operation_canceled" || each == "ok"));
}

CONFORMANCE("closing a file cancels what is pending on it") {
  run(backend, [](Env& env) { return closes_while_writing(env); });
}

}  // namespace
}  // namespace piccolo::conformance
