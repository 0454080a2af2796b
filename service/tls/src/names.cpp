#include "names.hpp"

#include <fmt/format.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <initializer_list>
#include <utility>

#include "piccolo/core/endpoint.hpp"
#include "piccolo/tls/detail/pem.hpp"

namespace piccolo::tls::detail {
namespace {

void free_text(unsigned char* text) noexcept { OPENSSL_free(text); }

std::string common_name_of(const X509& certificate) {
  const X509_NAME* const subject = X509_get_subject_name(&certificate);
  const int at = X509_NAME_get_index_by_NID(subject, NID_commonName, -1);
  if (at < 0) return {};
  const OwnErrorQueue errors;
  unsigned char* text = nullptr;
  const int size =
      ASN1_STRING_to_UTF8(&text, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at)));
  const Owned<unsigned char, free_text> owner(text);
  if (size < 0) return {};
  return {reinterpret_cast<const char*>(text), static_cast<std::size_t>(size)};
}

// Empty for other kinds of names.
std::string text_of_name(const GENERAL_NAME* name, std::initializer_list<int> kinds) {
  int kind = 0;
  const auto* const value = static_cast<const ASN1_STRING*>(GENERAL_NAME_get0_value(name, &kind));
  if (std::ranges::count(kinds, kind) == 0) return {};
  const unsigned char* const data = ASN1_STRING_get0_data(value);
  const auto size = static_cast<std::size_t>(ASN1_STRING_length(value));
  if (kind != GEN_IPADD) return {reinterpret_cast<const char*>(data), size};
  if (size == 4) return fmt::format("{}.{}.{}.{}", data[0], data[1], data[2], data[3]);
  std::array<std::uint8_t, 16> bytes{};
  if (size != bytes.size()) return {};
  std::copy_n(data, size, bytes.begin());
  return Address::v6_bytes(bytes).to_string();
}

std::vector<std::string> alternative_names(const X509& certificate,
                                           std::initializer_list<int> kinds) {
  const OwnErrorQueue errors;
  const Owned<GENERAL_NAMES, GENERAL_NAMES_free> names(static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(&certificate, NID_subject_alt_name, nullptr, nullptr)));
  std::vector<std::string> texts;
  for (int at = 0; at < sk_GENERAL_NAME_num(names.get()); ++at) {
    std::string text = text_of_name(sk_GENERAL_NAME_value(names.get(), at), kinds);
    if (!text.empty()) texts.push_back(std::move(text));
  }
  return texts;
}

}  // namespace

std::vector<std::string> hosts_of(const X509& certificate) {
  return alternative_names(certificate, {GEN_DNS, GEN_IPADD});
}

std::vector<std::string> names_of(const X509& certificate) {
  auto names = alternative_names(certificate, {GEN_DNS, GEN_IPADD, GEN_URI, GEN_EMAIL});
  std::string common = common_name_of(certificate);
  std::erase(names, common);
  if (!common.empty()) names.insert(names.begin(), std::move(common));
  return names;
}

}  // namespace piccolo::tls::detail
