#include "piccolo/os/frozen_tree.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

#include "piccolo/os/descriptor_io.hpp"
#include "piccolo/os/machine_tree.hpp"
#include "piccolo/os/resources.hpp"

namespace piccolo::os {
namespace {

// A record lock, because it belongs to a process and ends with it. Forks would share an `flock`.
class JournalLock {
 public:
  explicit JournalLock(int journal) : journal_(journal) {
    if (set(F_WRLCK) != 0) throw_errno("cannot lock the journal of input files");
  }
  ~JournalLock() { set(F_UNLCK); }
  JournalLock(const JournalLock&) = delete;
  JournalLock& operator=(const JournalLock&) = delete;

 private:
  int set(short type) const noexcept {
    struct flock lock{};
    lock.l_type = type;
    return again_if_interrupted([&] { return ::fcntl(journal_, F_SETLKW, &lock); });
  }

  int journal_;
};

// Creates the directory at once, because the lock of a fork would end with that fork. Null if there
// is no place for it.
std::unique_ptr<ScratchDirectory> directory_for_copies() try {
  auto directory = std::make_unique<ScratchDirectory>();
  directory->path();
  return directory;
} catch (const std::system_error&) {
  return nullptr;
}

void check_copy(const std::string& path, const TreeContent& content) {
  if (content.version != 0 || content.file.empty() || ::access(content.file.c_str(), F_OK) == 0 ||
      (errno != ENOENT && errno != ESTALE))
    return;
  throw std::system_error(
      ENOENT, std::generic_category(),
      fmt::format("another program has removed the simulator's copy of `{}`; run the command "
                  "again, with a TMPDIR that nothing cleans meanwhile: {}",
                  path, content.file));
}

}  // namespace

FrozenTree::FrozenTree(BaseTreePtr source, Contents contents, const std::string& address)
    : source_(std::move(source)),
      copies_(contents == Contents::copied ? directory_for_copies() : nullptr) {
  if (!address.empty()) journal_ = FileDescriptor(::open(address.c_str(), O_RDWR | O_CLOEXEC));
  if (!journal_.valid()) journal_ = FileDescriptor(::memfd_create("input files", MFD_CLOEXEC));
  // If standard output is closed, it would have its number.
  if (journal_.valid() && journal_.get() <= STDERR_FILENO)
    journal_ = FileDescriptor(::fcntl(journal_.get(), F_DUPFD_CLOEXEC, STDERR_FILENO + 1));
  if (!journal_.valid()) throw_errno("cannot create the journal of input files");
}

template <class Answer, class Ask>
Answer FrozenTree::answer(TreeIndex::Answers<Answer> TreeIndex::* answers, const std::string& path,
                          const Ask& ask) const {
  const std::scoped_lock of_threads(mutex_);
  TreeIndex::Answers<Answer>& known = known_.*answers;
  if (const auto found = known.find(path); found != known.end()) return found->second;
  const JournalLock of_processes(journal_.get());
  read_journal();
  if (const auto found = known.find(path); found != known.end()) return found->second;
  TreeIndex one;
  (one.*answers).emplace(path, ask());
  append(one.to_text());
  learn(one);
  return known.at(path);
}

void FrozenTree::learn(TreeIndex& added) const {
  for (const auto& [path, each] : added.contents) copied_ += each.version == 0 ? each.size : 0;
  known_.entries.merge(added.entries);
  known_.listings.merge(added.listings);
  known_.subdirectories.merge(added.subdirectories);
  known_.contents.merge(added.contents);
}

// A process that was killed can have left the start of a line, which the next one replaces.
void FrozenTree::read_journal() const {
  struct stat status{};
  if (::fstat(journal_.get(), &status) != 0) throw_errno("the journal of input files");
  const auto size = static_cast<std::uint64_t>(status.st_size);
  if (size <= journal_read_) return;
  std::string text(size - journal_read_, '\0');
  text.resize(read_at(journal_.get(), journal_read_, text));
  std::string_view rest = text;
  for (std::size_t end = rest.find('\n'); end != std::string_view::npos; end = rest.find('\n')) {
    TreeIndex one;
    one.add_line(rest.substr(0, end));
    learn(one);
    rest.remove_prefix(end + 1);
    journal_read_ += end + 1;
  }
}

void FrozenTree::append(const std::string& line) const {
  if (!allows_file_size(journal_read_ + line.size()))
    throw std::system_error(EFBIG, std::generic_category(), "the journal of input files");
  const auto at = static_cast<off_t>(journal_read_);
  if (::pwrite(journal_.get(), line.data(), line.size(), at) != std::ssize(line))
    throw std::system_error(ENOMEM, std::generic_category(), "the journal of input files");
  journal_read_ += line.size();
}

std::optional<TreeEntry> FrozenTree::find(const std::string& path) const {
  return answer(&TreeIndex::entries, path, [&] { return source_->find(path); });
}

std::vector<TreeName> FrozenTree::list(const std::string& directory) const {
  return answer(&TreeIndex::listings, directory, [&] { return source_->list(directory); });
}

std::uint32_t FrozenTree::count_subdirectories(const std::string& directory) const {
  return answer(&TreeIndex::subdirectories, directory,
                [&] { return source_->count_subdirectories(directory); });
}

TreeContent FrozenTree::content(const std::string& path) const {
  TreeContent found = answer(&TreeIndex::contents, path, [&] { return frozen_content(path); });
  if (found.version != 0 && version_of_file(found.file) != found.version)
    throw std::system_error(ESTALE, std::generic_category(), path + " has changed");
  check_copy(path, found);
  return found;
}

TreeContent FrozenTree::frozen_content(const std::string& path) const {
  TreeContent original = source_->content(path);
  if (copies_ == nullptr || original.version == 0 || original.size > copy_bytes_max ||
      copied_ + original.size > all_copies_bytes_max || !allows_file_size(original.size))
    return original;
  namespace fs = std::filesystem;
  std::string copy;
  try {
    copy = path_in(copies_->path(), std::to_string(journal_read_));
    fs::remove(copy);  // a killed process can have begun it
    fs::copy_file(original.file, copy);
    fs::permissions(copy, fs::perms::owner_read);
    return {0, copy, fs::file_size(copy), 0};
  } catch (const std::system_error&) {
    std::error_code ignored;
    if (!copy.empty()) fs::remove(copy, ignored);
    return original;
  }
}

TreeIndex FrozenTree::index() const {
  const std::scoped_lock of_threads(mutex_);
  const JournalLock of_processes(journal_.get());
  read_journal();
  return known_;
}

void FrozenTree::check_copies() const {
  const std::scoped_lock of_threads(mutex_);
  const JournalLock of_processes(journal_.get());
  read_journal();
  for (const auto& [path, content] : known_.contents) check_copy(path, content);
}

std::string FrozenTree::address() const {
  return fmt::format("/proc/{}/fd/{}", ::getpid(), journal_.get());
}

const FrozenTree* current_frozen_tree() {
  return dynamic_cast<const FrozenTree*>(current_tree().get());
}

}  // namespace piccolo::os
