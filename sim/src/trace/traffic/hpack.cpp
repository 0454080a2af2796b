#include "trace/traffic/hpack.hpp"

#include <nghttp2/nghttp2.h>

#include <cstdint>
#include <new>

#include "trace/traffic/decoder.hpp"
#include "trace/traffic/http_parts.hpp"

namespace piccolo::sim::traffic {

HpackDecoder::HpackDecoder() : inflater_(nullptr, &nghttp2_hd_inflate_del) {
  nghttp2_hd_inflater* inflater = nullptr;
  if (nghttp2_hd_inflate_new(&inflater) != 0) throw std::bad_alloc();
  inflater_.reset(inflater);
  // The sender states each new size of its table, so the receiver's SETTINGS need not be followed.
  if (nghttp2_hd_inflate_change_table_size(inflater, message_bytes_max) != 0)
    throw std::bad_alloc();
}

std::optional<std::vector<HeaderField>> HpackDecoder::decode(std::string_view block) {
  constexpr std::size_t field_overhead = 32;  // as HPACK counts it
  std::vector<HeaderField> fields;
  for (std::size_t bytes = 0;;) {
    nghttp2_nv field{};
    int flags = 0;
    const auto used = nghttp2_hd_inflate_hd2(inflater_.get(), &field, &flags,
                                             reinterpret_cast<const std::uint8_t*>(block.data()),
                                             block.size(), 1);
    if (used < 0) return std::nullopt;
    block.remove_prefix(static_cast<std::size_t>(used));
    if ((flags & NGHTTP2_HD_INFLATE_FINAL) != 0) break;
    if ((flags & NGHTTP2_HD_INFLATE_EMIT) == 0) return std::nullopt;
    bytes += field.namelen + field.valuelen + field_overhead;
    if (bytes > header_bytes_max) continue;
    fields.push_back({{reinterpret_cast<const char*>(field.name), field.namelen},
                      {reinterpret_cast<const char*>(field.value), field.valuelen}});
  }
  nghttp2_hd_inflate_end_headers(inflater_.get());
  return fields;
}

}  // namespace piccolo::sim::traffic
