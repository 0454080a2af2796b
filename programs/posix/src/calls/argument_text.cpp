#include "calls/argument_text.hpp"

#include <arpa/inet.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/un.h>

#include <algorithm>
#include <bit>
#include <cstring>
#include <vector>

namespace piccolo::posix {
namespace {

using Text = std::optional<std::string>;  // empty: print the address

constexpr std::uint64_t shown_bytes = 48;
constexpr std::uint64_t shown_elements = 8;

constexpr std::array poll_event_names{NAME(POLLIN),  NAME(POLLPRI),  NAME(POLLOUT),  NAME(POLLERR),
                                      NAME(POLLHUP), NAME(POLLNVAL), NAME(POLLRDHUP)};
constexpr std::array epoll_event_names{NAME(EPOLLIN),  NAME(EPOLLPRI),     NAME(EPOLLOUT),
                                       NAME(EPOLLERR), NAME(EPOLLHUP),     NAME(EPOLLRDHUP),
                                       NAME(EPOLLET),  NAME(EPOLLONESHOT), NAME(EPOLLEXCLUSIVE)};
constexpr std::array file_types{NAME(S_IFREG), NAME(S_IFDIR), NAME(S_IFLNK), NAME(S_IFCHR),
                                NAME(S_IFBLK), NAME(S_IFIFO), NAME(S_IFSOCK)};

std::string c_literal(std::string_view bytes) {
  std::string text = "\"";
  for (const char byte : bytes) {
    constexpr std::string_view special = "\"\\\n\r\t";
    if (const std::size_t at = special.find(byte); at != std::string_view::npos) {
      (text += '\\') += "\"\\nrt"[at];
    } else if (byte >= ' ' && byte <= '~') {
      text += byte;
    } else {
      text += fmt::format("\\x{:02x}", static_cast<unsigned char>(byte));
    }
  }
  return text + '"';
}

std::string flags_text(std::span<const Name> names, std::uint64_t value) {
  std::vector<std::string> parts;
  std::uint64_t rest = value;
  for (const Name& name : names) {
    // The names of a field, one of which may be 0, have the same mask.
    const bool is_new = name.value == 0 ? name.mask != 0 : (rest & name.mask) != 0;
    if (!is_new || (value & name.mask) != name.value) continue;
    parts.emplace_back(name.text);
    rest &= ~name.mask;
  }
  if (rest != 0) parts.push_back(fmt::format("{:#x}", rest));
  return parts.empty() ? "0" : fmt::format("{}", fmt::join(parts, "|"));
}

std::string symbol_text(std::span<const Name> names, std::uint64_t value) {
  const auto found = std::ranges::find(names, value, &Name::value);
  return found != names.end() ? std::string(found->text) : std::to_string(static_cast<int>(value));
}

std::string mode_text(std::uint64_t mode) {
  std::string permissions = fmt::format("0{:03o}", mode & 07777);
  if ((mode & S_IFMT) == 0) return permissions;
  return symbol_text(file_types, mode & S_IFMT) + '|' + permissions;
}

Text bytes_text(const Call& call, std::uint64_t address, std::uint64_t size) {
  std::string bytes(std::min(size, shown_bytes), '\0');
  if (!call.process.read(std::as_writable_bytes(std::span(bytes)), address)) return std::nullopt;
  return c_literal(bytes) + (size > shown_bytes ? "..." : "");
}

Text string_text(const Call& call, std::uint64_t address) {
  const auto found = call.string({address});
  return found ? Text(c_literal(*found)) : std::nullopt;
}

template <class T, class Describe>
Text object_text(const Call& call, std::uint64_t address, Describe describe) {
  const auto object = call.read(GuestPtr<T>{address});
  return object ? Text(describe(*object)) : std::nullopt;
}

template <class T, class Describe>
Text array_text(const Call& call, std::uint64_t address, std::uint64_t count, Describe describe) {
  std::vector<std::string> parts;
  for (std::uint64_t index = 0; index < std::min(count, shown_elements); ++index) {
    const Text part = object_text<T>(call, address + index * sizeof(T), describe);
    if (!part) return std::nullopt;
    parts.push_back(*part);
  }
  return fmt::format("[{}{}]", fmt::join(parts, ", "), count > shown_elements ? ", ..." : "");
}

Text strings_text(const Call& call, std::uint64_t address) {
  const GuestPtr<GuestString> first{address};
  std::uint64_t count = 0;
  while (count <= shown_elements && call.read(first + count).value_or(GuestString{}).address != 0)
    ++count;
  return array_text<GuestString>(call, address, count, [&call](GuestString each) {
    return string_text(call, each.address).value_or("?");
  });
}

Text socket_address_text(const Call& call, std::uint64_t address) {
  const auto family = call.read(GuestPtr<sa_family_t>{address});
  if (!family) return std::nullopt;
  std::array<char, INET6_ADDRSTRLEN> host{};
  if (*family == AF_INET) {
    return object_text<sockaddr_in>(call, address, [&host](const sockaddr_in& in) {
      ::inet_ntop(AF_INET, &in.sin_addr, host.data(), host.size());
      return fmt::format("{{AF_INET, {}:{}}}", host.data(), std::byteswap(in.sin_port));
    });
  }
  if (*family == AF_INET6) {
    return object_text<sockaddr_in6>(call, address, [&host](const sockaddr_in6& in) {
      ::inet_ntop(AF_INET6, &in.sin6_addr, host.data(), host.size());
      return fmt::format("{{AF_INET6, [{}]:{}}}", host.data(), std::byteswap(in.sin6_port));
    });
  }
  if (*family != AF_UNIX) return fmt::format("{{sa_family={}}}", *family);
  const auto path = call.string({address + sizeof *family}, sizeof(sockaddr_un::sun_path));
  return fmt::format("{{AF_UNIX, {}}}", path ? c_literal(*path) : "...");
}

// `filled`: how many bytes of the buffers have content.
Text vectors_text(const Call& call, std::uint64_t address, std::uint64_t count,
                  std::uint64_t filled) {
  return array_text<iovec>(call, address, count, [&](const iovec& part) {
    const std::uint64_t size = std::min(part.iov_len, filled);
    filled -= size;
    const Text bytes = bytes_text(call, std::bit_cast<std::uint64_t>(part.iov_base), size);
    return fmt::format("{{{}, {}}}", bytes.value_or("?"), part.iov_len);
  });
}

Text message_text(const Call& call, std::uint64_t address, std::uint64_t filled) {
  return object_text<msghdr>(call, address, [&](const msghdr& header) {
    const Text name =
        header.msg_namelen == 0
            ? std::nullopt
            : socket_address_text(call, std::bit_cast<std::uint64_t>(header.msg_name));
    const Text parts =
        vectors_text(call, std::bit_cast<std::uint64_t>(header.msg_iov), header.msg_iovlen, filled);
    return fmt::format("{{msg_name={}, msg_iov={}, msg_controllen={}}}", name.value_or("NULL"),
                       parts.value_or("?"), header.msg_controllen);
  });
}

Text structure_text(const Call& call, Parameter::Kind kind, std::uint64_t at) {
  using enum Parameter::Kind;
  const auto one = [](auto number) { return fmt::format("[{}]", number); };
  switch (kind) {
    case one_int32:
      return object_text<std::int32_t>(call, at, one);
    case one_int64:
      return object_text<std::int64_t>(call, at, one);
    case two_descriptors:
      return array_text<int>(call, at, 2, [](int number) { return std::to_string(number); });
    case time_spec:
      return object_text<timespec>(call, at, [](const timespec& time) {
        return fmt::format("{{tv_sec={}, tv_nsec={}}}", time.tv_sec, time.tv_nsec);
      });
    case time_value:
      return object_text<timeval>(call, at, [](const timeval& time) {
        return fmt::format("{{tv_sec={}, tv_usec={}}}", time.tv_sec, time.tv_usec);
      });
    case status:
      return object_text<struct stat>(call, at, [](const struct stat& file) {
        return fmt::format("{{st_mode={}, st_size={}}}", mode_text(file.st_mode), file.st_size);
      });
    case socket_address:
      return socket_address_text(call, at);
    case strings:
      return strings_text(call, at);
    case string:
      return string_text(call, at);
    default:
      return std::nullopt;
  }
}

std::string poll_text(const pollfd& each, bool has_result) {
  const auto names = [](short events) {
    return flags_text(poll_event_names, static_cast<std::uint16_t>(events));
  };
  return fmt::format("{{fd={}, events={}{}}}", each.fd, names(each.events),
                     has_result ? ", revents=" + names(each.revents) : "");
}

std::string epoll_text(const epoll_event& each) {
  return fmt::format("{{events={}, data={:#x}}}", flags_text(epoll_event_names, each.events),
                     std::uint64_t{each.data.u64});
}

bool is_count(const Row& row, std::size_t index) noexcept {
  return index < row.parameters.size() && row.parameters[index].kind <= Parameter::Kind::uint64;
}

Text pointer_text(const Call& call, const Row& row, const Registers& registers, std::size_t index,
                  std::optional<SysResult> result) {
  using enum Parameter::Kind;
  const Parameter& parameter = row.parameters[index];
  const std::uint64_t at = registers[index];
  const std::uint64_t count =
      is_count(row, index + 1) ? static_cast<std::uint32_t>(registers[index + 1]) : 0;
  if (parameter.kind == poll_list) {
    return array_text<pollfd>(call, at, count,
                              [&](const pollfd& each) { return poll_text(each, !!result); });
  }
  if (shows_output(row, index) && !result) return std::nullopt;
  const std::uint64_t filled = result ? static_cast<std::uint64_t>(*result) : UINT64_MAX;
  switch (parameter.kind) {
    case bytes:
      return is_count(row, index + 1) ? bytes_text(call, at, std::min(count, filled))
                                      : std::nullopt;
    case vectors:
      return vectors_text(call, at, count, filled);
    case message:
      return message_text(call, at, filled);
    case epoll_events:
      return array_text<epoll_event>(call, at, result ? filled : 1, &epoll_text);
    default:
      return structure_text(call, parameter.kind, at);
  }
}

}  // namespace

bool shows_output(const Row& row, std::size_t index) noexcept {
  // These calls only read their array, but write to its buffers.
  const bool fills_vectors =
      row.number == SYS_readv || row.number == SYS_preadv || row.number == SYS_preadv2;
  const Parameter& parameter = row.parameters[index];
  return parameter.is_output || (fills_vectors && parameter.kind == Parameter::Kind::vectors);
}

std::string argument_text(const Call& call, const Row& row, const Registers& registers,
                          std::size_t index, std::optional<SysResult> result) {
  using enum Parameter::Kind;
  const Parameter& parameter = row.parameters[index];
  const std::uint64_t word = registers[index];
  const auto low = static_cast<std::uint32_t>(word);
  switch (parameter.kind) {
    case directory:
      if (static_cast<int>(low) == AT_FDCWD) return "AT_FDCWD";
      [[fallthrough]];
    case int32:
      return std::to_string(static_cast<int>(low));
    case uint32:
      return std::to_string(low);
    case int64:
      return std::to_string(static_cast<std::int64_t>(word));
    case uint64:
      return word >> 40U == 0 ? std::to_string(word) : fmt::format("{:#x}", word);
    case mode:
      return mode_text(low);
    case flags:
      return flags_text(parameter.names, parameter.is_wide ? word : low);
    case symbol:
      return symbol_text(parameter.names, parameter.is_wide ? word : low);
    default:
      if (word == 0) return "NULL";
      return pointer_text(call, row, registers, index, result).value_or(fmt::format("{:#x}", word));
  }
}

}  // namespace piccolo::posix
