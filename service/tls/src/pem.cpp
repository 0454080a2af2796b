#include "piccolo/tls/detail/pem.hpp"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/pem.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <new>
#include <system_error>
#include <utility>

#include "piccolo/config/text_input.hpp"

namespace piccolo::tls::detail {
namespace {

using Input = Owned<BIO, BIO_free>;

// OpenSSL would ask on the terminal.
int no_passphrase(char* /*into*/, int /*size*/, int /*is_writing*/, void* /*context*/) {
  return -1;
}

std::expected<Input, std::string> input_of(const PemFile& file) {
  const auto text = clean_text(file.text);
  if (!text) return std::unexpected(fmt::format("{}: {}", file.name, text.error()));
  Input input(BIO_new(BIO_s_mem()));
  if (!input) throw std::bad_alloc();
  BIO_set_mem_eof_return(input.get(), 0);
  // Files that were joined with `cat` have a byte order mark in the middle, or lack a line end.
  constexpr std::string_view begin = "-----BEGIN";
  for (std::string_view rest = *text; !rest.empty();) {
    const std::string_view part = rest.substr(0, rest.find(begin, 1));
    rest.remove_prefix(part.size());
    const std::string lines = fmt::format("{}\n", part.substr(0, part.find("\xEF\xBB\xBF")));
    if (BIO_write(input.get(), lines.data(), static_cast<int>(lines.size())) <= 0) {
      throw std::bad_alloc();
    }
  }
  return input;
}

}  // namespace

bool is_member(const X509& certificate) {
  const X509_NAME* const subject = X509_get_subject_name(&certificate);
  for (int at = -1;;) {
    at = X509_NAME_get_index_by_NID(subject, NID_organizationalUnitName, at);
    if (at < 0) return false;
    const ASN1_STRING* const unit = X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at));
    const std::string_view text(reinterpret_cast<const char*>(ASN1_STRING_get0_data(unit)),
                                static_cast<std::size_t>(ASN1_STRING_length(unit)));
    if (text == member_unit) return true;
  }
}

std::expected<std::string, std::string> read_pem_file(const std::string& path) {
  constexpr std::size_t bytes_max = std::size_t{1} << 20U;
  const auto unreadable = [&path](std::string_view why) {
    return std::unexpected(
        fmt::format("cannot read {}: {}; use a PEM file that this user can read", path, why));
  };
  // A node can read its files again and again, and a pipe would block it.
  std::error_code error;
  if (std::filesystem::is_other(path, error))
    return std::unexpected(fmt::format("{}: not a regular file; use a PEM file", path));
  const std::uintmax_t size = std::filesystem::file_size(path, error);
  if (error == std::errc::no_such_file_or_directory) {
    return std::unexpected(
        fmt::format("no such file: {}; fix the path, or create it with `piccolo certs`", path));
  }
  if (error) return unreadable(error.message());
  if (size > bytes_max) return unreadable("it is larger than 1 MiB");
  std::ifstream file(path, std::ios::binary);
  std::string text(size, '\0');
  if (!file.is_open() || file.read(text.data(), static_cast<std::streamsize>(size)).bad())
    return unreadable(std::generic_category().message(errno));
  text.resize(static_cast<std::size_t>(file.gcount()));
  return text;
}

std::expected<std::vector<Certificate>, std::string> read_certificates(const PemFile& file,
                                                                       OSSL_LIB_CTX* library) {
  const auto input = input_of(file);
  if (!input) return std::unexpected(input.error());
  const OwnErrorQueue errors;
  std::vector<Certificate> certificates;
  for (;;) {
    X509* next = X509_new_ex(library, nullptr);
    const bool is_read = PEM_read_bio_X509(input->get(), &next, no_passphrase, nullptr) != nullptr;
    Certificate certificate(next);
    if (!is_read) break;
    certificates.push_back(std::move(certificate));
  }
  const bool is_at_end = ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
  if (!is_at_end) {
    return std::unexpected(
        fmt::format("{}: a certificate is damaged or incomplete; copy the file again", file.name));
  }
  if (certificates.empty()) {
    return std::unexpected(fmt::format(
        "{}: not a certificate in PEM format; use a file with a line `BEGIN CERTIFICATE`",
        file.name));
  }
  return certificates;
}

std::expected<PrivateKey, std::string> read_key(const PemFile& file, const X509* certificate,
                                                OSSL_LIB_CTX* library) {
  const auto input = input_of(file);
  if (!input) return std::unexpected(input.error());
  const OwnErrorQueue errors;
  PrivateKey key(
      PEM_read_bio_PrivateKey_ex(input->get(), nullptr, no_passphrase, nullptr, library, nullptr));
  const bool fits =
      key && (certificate == nullptr || X509_check_private_key(certificate, key.get()) == 1);
  if (fits) return key;
  std::string_view why =
      "not a complete private key in PEM format; use a file with a line `BEGIN PRIVATE KEY`";
  if (key) {
    why = "this key does not match the certificate; use the two files of the same name";
  } else if (file.text.contains("ENCRYPTED")) {
    why = "the key has a passphrase; remove it with `openssl pkey -in FILE -out NEW`";
  }
  return std::unexpected(fmt::format("{}: {}", file.name, why));
}

std::int64_t seconds_of(WallTime time) noexcept {
  return std::chrono::floor<std::chrono::seconds>(time.time_since_epoch()).count();
}

WallTime time_of(const ASN1_TIME* time) noexcept {
  using namespace std::chrono;
  std::tm parts{};
  if (ASN1_TIME_to_tm(time, &parts) != 1) return {};
  const sys_days date = year(parts.tm_year + 1900) / (parts.tm_mon + 1) / parts.tm_mday;
  const seconds since = date.time_since_epoch() + hours(parts.tm_hour) + minutes(parts.tm_min) +
                        seconds(parts.tm_sec);
  // Certificates that never expire name the year 9999.
  return WallTime(std::clamp(since, seconds(0), floor<seconds>(Duration::max())));
}

// Peeking is several times as fast as clearing.
OwnErrorQueue::OwnErrorQueue() noexcept {
  if (ERR_peek_error() != 0) ERR_clear_error();
}

OwnErrorQueue::~OwnErrorQueue() {
  if (ERR_peek_error() != 0) ERR_clear_error();
}

std::string take_error() {
  const char* const reason = ERR_reason_error_string(ERR_peek_error());
  ERR_clear_error();
  return reason != nullptr ? reason : "unknown error";
}

}  // namespace piccolo::tls::detail
