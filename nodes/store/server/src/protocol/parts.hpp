#pragma once

// How long replies to reads are divided, so that no step of a member takes long.
//
// If its `Reply` allows it, a keyspace stops before the read that would make the replies long, and
// appends one `put_off_mark` for each request that it has not executed. No reply ends with that
// byte. The connection sends these requests again, when it has the memory and it is its turn.
//
// From data version 4 on, the writes that follow a limit of their entry get that mark too.
// `Replica::execute` sends the rest of a run again, and the leader repeats one that had no share.

#include <cstddef>
#include <string_view>

namespace piccolo::store {

inline constexpr char put_off_mark = '.';
inline constexpr std::size_t short_part_bytes = 64 << 10;

// In front of reads, and without a reply of its own: the first one is executed whatever its size,
// and the others up to `long_part_bytes`. Only KEYS can still be put off, if there are many keys.
inline constexpr std::string_view long_part_request = "*1\r\n$5\r\n_LONG\r\n";
inline constexpr std::size_t long_part_bytes = std::size_t{1} << 20U;

// A reply that is built in one step exceeds this by one value at most. Less with little memory.
inline constexpr std::size_t whole_reply_bytes_max = std::size_t{32} << 20U;

}  // namespace piccolo::store
