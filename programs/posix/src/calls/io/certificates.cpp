#include "calls/io/certificates.hpp"

#include <cstring>
#include <string>
#include <string_view>

#include "fs/stored_inode.hpp"
#include "piccolo/net_sim/detail/dates.hpp"

namespace piccolo::posix {
namespace {

bool may_have_certificate(std::span<const std::byte> data) {
  const std::string_view text(reinterpret_cast<const char*>(data.data()), data.size());
  // In DER, a certificate is a long sequence that begins with another one.
  if (text.size() > 4 && text.starts_with("\x30\x82") && text[4] == '\x30') return true;
  constexpr std::string_view pem_mark = " CERTIFICATE-----";
  return ::memmem(text.data(), text.size(), pem_mark.data(), pem_mark.size()) != nullptr;
}

}  // namespace

void note_read_certificates(Env& env, const File& file, std::span<const std::byte> data) {
  // Enough for any chain. The lists of public roots are larger, and slow to parse.
  constexpr std::uint64_t bytes_max = std::uint64_t{64} << 10U;
  StoredInode* const inode = file.dentry == nullptr ? nullptr : file.dentry->inode().stored();
  // Reading a mapped file would collect its stores.
  if (inode == nullptr || inode->type() != S_IFREG || inode->cache.size() > bytes_max ||
      inode->cache.has_writable_mappings() || !may_have_certificate(data))
    return;
  std::string content(inode->cache.size(), '\0');
  if (inode->cache.read(nullptr, 0, std::as_writable_bytes(std::span(content))) > 0)
    piccolo::detail::report_certificates(env, file.dentry->path(), content);
}

}  // namespace piccolo::posix
